package io.mainstay.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// RocketMQ's real `mqadmin`, in a JVM that runs one command after another.
public final class MqAdminProcess implements AutoCloseable {

    private final Process process;
    private final String nameServerAddress;

    /// @param target the build directory of `it/fixtures/rocketmq-peer`
    public MqAdminProcess(Path target, Path directory, String nameServerAddress)
            throws IOException {
        this.nameServerAddress = nameServerAddress;
        Files.createDirectories(directory);
        List<String> command = new ArrayList<>(List.of(JavaProcess.sameJava().toString()));
        command.addAll(JavaProcess.quickStartFlags("256m"));
        command.addAll(RocketMqServerProcess.flags(directory, nameServerAddress));
        command.addAll(
                List.of("-cp", JavaProcess.classpathOf(target), "io.mainstay.peer.MqAdminShell"));
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /// Runs a command and returns its output, which includes any stack trace.
    ///
    /// @param commandLine arguments separated by spaces, without `-n`
    public String run(String commandLine) throws IOException {
        process.outputWriter(UTF_8)
                .append((commandLine + " -n " + nameServerAddress + "\n").replace(' ', '\t'))
                .flush();
        StringBuilder output = new StringBuilder();
        while (true) {
            String line = process.inputReader(UTF_8).readLine();
            if (line == null) {
                throw new IOException("mqadmin exited: " + output);
            }
            if (line.equals("<end>")) {
                return output.toString();
            }
            output.append(line).append('\n');
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
