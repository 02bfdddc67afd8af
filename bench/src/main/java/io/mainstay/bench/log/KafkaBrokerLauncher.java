package io.mainstay.bench.log;

import io.mainstay.bench.process.ServerJvm;
import io.mainstay.bench.process.ServerProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Starts Kafka with empty data directories; each member is broker and controller.
public final class KafkaBrokerLauncher {

    private KafkaBrokerLauncher() {}

    /// @param flushes whether the broker syncs each write before it acks, as a Mainstay node does
    public static BenchServerSet start(
            ServerJvm jvm, String classpath, Path workDirectory, int count, boolean flushes)
            throws IOException, InterruptedException {
        List<Integer> controllerPorts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            controllerPorts.add(ServerProcess.freePort());
        }
        return BenchServerSet.start(
                count,
                index ->
                        startMember(
                                jvm, classpath, workDirectory, controllerPorts, index, flushes));
    }

    /// @param controllerPorts the controller port of each member
    private static ServerProcess startMember(
            ServerJvm jvm,
            String classpath,
            Path workDirectory,
            List<Integer> controllerPorts,
            int index,
            boolean flushes)
            throws IOException, InterruptedException {
        int port = ServerProcess.freePort();
        String voters =
                IntStream.range(0, controllerPorts.size())
                        .mapToObj(i -> (i + 1) + "@127.0.0.1:" + controllerPorts.get(i))
                        .collect(Collectors.joining(","));
        String name = flushes ? "Kafka, flushing" : "Kafka";
        Path home =
                Files.createDirectories(
                        workDirectory.resolve(
                                (flushes ? "kafka-flushing-" : "kafka-") + (index + 1)));
        Path settings = home.resolve("server.properties");
        Files.writeString(
                settings,
                """
                process.roles=broker,controller
                node.id=%5$d
                controller.quorum.voters=%6$s
                min.insync.replicas=%7$d
                listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
                advertised.listeners=PLAINTEXT://127.0.0.1:%1$d
                controller.listener.names=CONTROLLER
                inter.broker.listener.name=PLAINTEXT
                log.dirs=%3$s
                offsets.topic.replication.factor=%8$d
                offsets.topic.num.partitions=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                transaction.state.log.num.partitions=1
                %4$s
                """
                        .formatted(
                                port,
                                controllerPorts.get(index),
                                home.resolve("data"),
                                flushes ? "log.flush.interval.messages=1" : "",
                                index + 1,
                                voters,
                                controllerPorts.size() / 2 + 1,
                                controllerPorts.size()));
        List<String> format = jvm.command(classpath);
        format.addAll(
                List.of(
                        "kafka.tools.StorageTool",
                        "format",
                        "-t",
                        "bWFpbnN0YXktYmVuY2gxMj",
                        "-c",
                        settings.toString()));
        Path log = home.resolve("kafka.log");
        Process formatting =
                new ProcessBuilder(format)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        if (formatting.waitFor() != 0) {
            throw new IOException("Failed to format Kafka's storage: " + Files.readString(log));
        }
        List<String> command = jvm.command(classpath);
        // At the default level, Kafka logs a line for every partition.
        command.add(1, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
        command.addAll(List.of("kafka.Kafka", settings.toString()));
        return ServerProcess.start(name, command, port, log);
    }
}
