package io.mainstay.bench.amqp;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs [NullBroker] in its own process, with the same garbage collector and heap size as a node.
record NullBrokerProcess(int port, Process process) implements BrokerProcess {

    static NullBrokerProcess start(String java, String heap, Path directory) throws IOException {
        Files.createDirectories(directory);
        List<String> command = new ArrayList<>();
        command.addAll(MainstayBrokerProcess.jvmCommand(java, heap, "Serial"));
        command.addAll(
                List.of(
                        "-cp",
                        System.getProperty("java.class.path"),
                        NullBroker.class.getName(),
                        directory.toString()));
        Process process =
                new ProcessBuilder(command)
                        .redirectError(directory.resolve("null.log").toFile())
                        .start();
        BufferedReader stdout =
                new BufferedReader(
                        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        String port = stdout.readLine();
        if (port == null) {
            process.destroyForcibly();
            throw new IOException("Null broker failed to start; see its log in " + directory);
        }
        return new NullBrokerProcess(Integer.parseInt(port), process);
    }

    @Override
    public void close() {
        BrokerProcess.terminate(process);
    }
}
