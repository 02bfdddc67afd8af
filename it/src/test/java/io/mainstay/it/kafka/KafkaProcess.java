package io.mainstay.it.kafka;

import io.mainstay.it.ExamplePaths;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Runs Apache Kafka as a single broker and controller on loopback, in a JVM of its own.
///
/// The build fetches its jars only with `-Dmainstay.long=true`.
public final class KafkaProcess implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private static final String SETTINGS =
            """
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:%2$d
            listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
            advertised.listeners=PLAINTEXT://127.0.0.1:%1$d
            controller.listener.names=CONTROLLER
            inter.broker.listener.name=PLAINTEXT
            log.dirs=%3$s
            broker.session.timeout.ms=120000
            log.cleaner.dedupe.buffer.size=8388608
            group.initial.rebalance.delay.ms=0
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            share.coordinator.state.topic.num.partitions=1
            %4$s
            """;

    private final JavaProcess process;
    private final int port;

    private KafkaProcess(JavaProcess process, int port) {
        this.process = process;
        this.port = port;
    }

    /// Formats an empty data directory, starts the broker and waits until it serves clients.
    ///
    /// @param home receives the data, `server.properties` and `kafka.log`
    /// @param settings `key=value` lines that add to or override the broker's settings
    public static KafkaProcess start(Path home, String... settings) throws IOException {
        int port = ReservedPorts.reserve();
        Path file = Files.createDirectories(home).resolve("server.properties");
        Files.writeString(
                file,
                SETTINGS.formatted(
                        port,
                        ReservedPorts.reserve(),
                        home.resolve("data"),
                        String.join("\n", settings)));
        List<String> format =
                List.of("format", "-t", "bWFpbnN0YXktdGVzdHMxMg", "-c", file.toString());
        try (JavaProcess tool = run(home, "kafka.tools.StorageTool", format)) {
            Conditions.await("Kafka's storage is formatted", START_TIMEOUT, () -> !tool.isAlive());
            if (tool.exitCode() != 0) {
                throw new IOException("Formatting Kafka's storage failed: " + tool.log());
            }
        }
        JavaProcess broker = run(home, "kafka.Kafka", List.of(file.toString()));
        try {
            Conditions.await(
                    "Kafka has started",
                    START_TIMEOUT,
                    () -> !broker.isAlive() || broker.log().contains("Kafka Server started"));
        } catch (AssertionError timeout) {
            broker.kill();
        }
        if (!broker.isAlive()) {
            throw new IOException("Kafka did not start: " + broker.log());
        }
        return new KafkaProcess(broker, port);
    }

    private static JavaProcess run(Path home, String main, List<String> arguments) {
        return JavaProcess.start(
                new JavaProcess.Command(
                        "kafka",
                        JavaProcess.sameJava(),
                        List.of(
                                "-Xmx512m",
                                "-XX:+UseSerialGC",
                                NodeProcess.C1_ONLY_FLAG,
                                "-Djava.net.preferIPv4Stack=true",
                                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                                "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info"),
                        ExamplePaths.kafkaPeer().resolve("lib") + "/*",
                        main,
                        arguments,
                        home.resolve("kafka.log")));
    }

    /// The port of its PLAINTEXT listener.
    public int port() {
        return port;
    }

    /// The value of `bootstrap.servers` for its clients.
    public String bootstrapServers() {
        return "127.0.0.1:" + port;
    }

    /// Kills the broker.
    @Override
    public void close() {
        process.kill();
    }
}
