package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// Runs the example `kafka-connect`: a Kafka Connect worker copies the lines of a file through a
/// topic into another file. The worker stores its state in compacted topics on the node.
@LongTest
class KafkaConnectTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int LINES = 300;

    @TempDir Path directory;

    @Test
    void linesOfAFileComeInOrderAndOnceThroughAKillOfTheNode() throws Exception {
        Path in = directory.resolve("in.txt");
        Path out = directory.resolve("out.txt");
        Files.write(in, lines(0));
        int port = ReservedPorts.reserve();
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                HttpClient http = HttpClient.newHttpClient();
                JavaProcess worker = worker(node, port)) {
            connect(http, port, "source", "Source", "topic", in);
            connect(http, port, "sink", "Sink", "topics", out);
            awaitSame(in, out, worker);

            node.kill();
            node.restart();
            Files.write(in, lines(LINES), StandardOpenOption.APPEND);
            awaitSame(in, out, worker);
        }
    }

    private static List<String> lines(int from) {
        return IntStream.range(from, from + LINES).mapToObj(i -> "line " + i).toList();
    }

    private JavaProcess worker(NodeProcess node, int port) throws IOException {
        Path program = ExamplePaths.kafkaConnect();
        String usual =
                Files.readString(program.resolveSibling("src/main/connect/worker.properties"));
        String settings =
                usual.replace(":9092", ":" + node.kafkaPort()).replace(":8083", ":" + port);
        // On a busy machine, the node may be down for longer than the default of ten seconds.
        Path file = directory.resolve("worker.properties");
        Files.writeString(file, settings + "session.timeout.ms=60000\n");
        return JavaProcess.start(
                new JavaProcess.Command(
                        "worker",
                        JavaProcess.sameJava(),
                        JavaProcess.quickStartFlags("128m"),
                        JavaProcess.classpathOf(program),
                        "org.apache.kafka.connect.cli.ConnectDistributed",
                        List.of(file.toString()),
                        directory.resolve("worker.log")));
    }

    private static void connect(
            HttpClient http, int port, String name, String kind, String topic, Path file) {
        String wish =
                """
                {"connector.class": "org.apache.kafka.connect.file.FileStream%sConnector",
                 "file": "%s", "%s": "lines"}
                """
                        .formatted(kind, file, topic);
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:%d/connectors/%s/config"
                                                .formatted(port, name)))
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(wish))
                        .build();
        Conditions.await(
                "the worker to take " + name,
                TIMEOUT,
                () -> {
                    try {
                        return http.send(request, BodyHandlers.ofString()).statusCode() / 100 == 2;
                    } catch (IOException e) {
                        return false;
                    }
                });
    }

    private static void awaitSame(Path in, Path out, JavaProcess worker) throws IOException {
        try {
            Conditions.await(
                    "all lines to arrive",
                    TIMEOUT,
                    () -> Files.exists(out) && Files.size(out) >= Files.size(in));
        } catch (AssertionError e) {
            throw new AssertionError(worker.log(), e);
        }
        assertThat(out).hasSameTextualContentAs(in);
    }
}
