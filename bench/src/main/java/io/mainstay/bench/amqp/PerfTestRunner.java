package io.mainstay.bench.amqp;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// RabbitMQ's load generator in a JVM of its own. Its figures are taken from what it prints at its end.
///
/// @param classpath of PerfTest and what it needs
record PerfTestRunner(String java, String classpath) {

    /// Beyond the time that it was given, before it counts as stuck.
    private static final long GRACE_SECONDS = 120;

    /// Runs it against `target` and measures the broker meanwhile.
    ///
    /// @param maxSeconds it ends by itself before
    /// @param messageCount messages after which it ends, 0: it ends after a time
    PerfTestResult run(BrokerTarget target, int maxSeconds, int messageCount, List<String> arguments)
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
        // It prints a line each second: nothing that fills a pipe before it is read.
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
