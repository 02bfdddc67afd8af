package io.mainstay.bench.amqp;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs PerfTest, RabbitMQ's load generator, in its own JVM and parses the summary that it prints
/// on exit.
///
/// @param classpath the classpath of PerfTest and its dependencies
record PerfTestRunner(String java, String classpath) {

    /// Extra time beyond the expected duration before PerfTest is considered hung.
    private static final long GRACE_SECONDS = 120;

    /// Runs PerfTest against `target` and measures the broker's resource usage meanwhile.
    ///
    /// @param maxSeconds the time within which PerfTest is expected to exit
    /// @param messageCount the number of messages after which it exits; 0 if the load is time-based
    PerfTestResult run(
            BrokerTarget target, int maxSeconds, int messageCount, List<String> arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.addAll(List.of(java, "-Xmx768m", "-XX:+UseSerialGC"));
        command.addAll(List.of("-Djava.net.preferIPv4Stack=true", "-cp", classpath));
        command.add("com.rabbitmq.perf.PerfTest");
        command.addAll(List.of("--uri", target.uri()));
        command.addAll(List.of("--queue-args", "x-queue-type=" + target.queueType()));
        command.addAll(List.of("--flag", "persistent", "--auto-delete", "false"));
        command.addAll(List.of("--disable-connection-recovery"));
        command.addAll(arguments);
        BrokerUsage before = target.server().usage();
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        // PerfTest prints one line per second, too little to fill the pipe before it is read.
        Thread watchdog = Thread.ofVirtual().start(() -> killAfterTimeout(process, maxSeconds));
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        watchdog.interrupt();
        BrokerUsage usage = target.server().usage().minus(before);
        if (process.exitValue() != 0) {
            throw new IOException("PerfTest on " + target.name() + " failed:\n" + output);
        }
        return PerfTestResult.parse(output, messageCount, usage, target.server().residentKiB());
    }

    private static void killAfterTimeout(Process process, int seconds) {
        try {
            if (!process.waitFor(seconds + GRACE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
