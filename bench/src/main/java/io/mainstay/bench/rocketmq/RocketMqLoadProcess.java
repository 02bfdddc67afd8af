package io.mainstay.bench.rocketmq;

import io.mainstay.bench.process.ServerProcess;
import io.mainstay.bench.registry.ProcessUsage;
import io.mainstay.testkit.RocketMqServerProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Drives `RocketMqLoad`, which runs the stock client on RocketMQ's own class path.
final class RocketMqLoadProcess implements AutoCloseable {
    record Server(String name, String nameServer, long pid) {}

    /// @param cpuMicros the server's CPU time per message, without its JIT compiler
    record Measurement(
            long messages, long failures, double perSecond, double p99Ms, double cpuMicros) {}

    private final Process process;

    RocketMqLoadProcess(String java, String classpath, Path directory, String nameServer)
            throws IOException {
        List<String> command = ServerProcess.jvmCommand(java, classpath);
        command.addAll(RocketMqServerProcess.flags(directory, nameServer));
        command.add("io.mainstay.peer.RocketMqLoad");
        process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    Measurement run(Server server, String topic, boolean consumes, int batchSize, int seconds)
            throws IOException {
        double cpuBefore = ProcessUsage.cpuSecondsWithoutJit(server.pid);
        process.outputWriter()
                .append(
                        "%s %s %s %s %s\n"
                                .formatted(server.nameServer, topic, consumes, batchSize, seconds))
                .flush();
        String[] words =
                process.inputReader()
                        .lines()
                        .filter(line -> line.startsWith("result "))
                        .findFirst()
                        .orElseThrow(() -> new IOException("The load generator has exited"))
                        .split(" ", -1);
        long messages = Long.parseLong(words[1]);
        return new Measurement(
                messages,
                Long.parseLong(words[2]),
                messages / Double.parseDouble(words[3]),
                Double.parseDouble(words[4]),
                (ProcessUsage.cpuSecondsWithoutJit(server.pid) - cpuBefore) * 1e6 / messages);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
