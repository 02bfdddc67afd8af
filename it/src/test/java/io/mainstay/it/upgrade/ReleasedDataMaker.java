package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.StringReader;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/// Writes the files that [ReleasedDataTest] opens, with the newest [Release]. Runs only when it is
/// named:
///
/// ```
/// mvn -pl it -am verify -Dtest=ReleasedDataMaker -Dsurefire.failIfNoSpecifiedTests=false \
///     -Dmainstay.record-release=true
/// ```
@EnabledIfSystemProperty(named = "mainstay.record-release", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReleasedDataMaker {

    private static final Release RELEASE = Release.latest();
    private static final Path TARGET = Path.of("src/test/resources" + RELEASE.resource(""));

    /// Longer than the interval in which a raft group with new entries takes a snapshot.
    static final Duration SNAPSHOT_INTERVAL = Duration.ofSeconds(33);

    static final List<String> QUICK_PARKING =
            List.of("transactions.retry-ms=200", "transactions.give-up-ms=1000");

    @TempDir Path home;

    private NodeProcess start() throws IOException, InterruptedException {
        List<String> settings = new ArrayList<>(ReleasedData.SETTINGS);
        settings.addAll(QUICK_PARKING);
        return NodeProcess.start(
                JavaProcess.sameJava(),
                List.of(NodeProcess.C1_ONLY_FLAG),
                RELEASE.classpath(),
                home,
                settings.toArray(String[]::new));
    }

    @Test
    @Order(1)
    void writeData() throws Exception {
        Properties facts = new Properties();
        facts.put(NodeClients.WRITTEN_MS, Long.toString(System.currentTimeMillis()));
        Path kept = Files.createDirectories(home.resolve("kept"));
        try (NodeProcess node = start()) {
            NodeClients clients = new NodeClients(node, facts);
            ReleasedData.createAdministrator(clients);
            ReleasedData.write(RELEASE, clients, ReleasedData.SNAPSHOT);
            Thread.sleep(SNAPSHOT_INTERVAL);
            node.terminate();
            List<Path> snapshots = files(".state");
            assertThat(snapshots)
                    .as("meta, a tree, a service, the keyspace and both data groups")
                    .hasSizeGreaterThanOrEqualTo(6);
            assertThat(files(".sealed")).as("sealed segments").isNotEmpty();

            // A restart begins the interval again, which leaves time for the tail.
            node.restart();
            ReleasedData.write(RELEASE, clients, ReleasedData.TAIL);
            backUp(node, kept.resolve("backup"));
            node.kill();
            assertThat(files(".state")).as("no snapshot has the tail").isEqualTo(snapshots);
        }
        Files.move(home.resolve("data"), kept.resolve("data"));
        try (Writer out = Files.newBufferedWriter(kept.resolve("facts.properties"))) {
            facts.store(out, null);
        }
        Path archive = Files.createDirectories(TARGET).resolve(ReleasedData.ARCHIVE);
        DirectoryArchive.write(kept, archive);
    }

    /// Verifies the data with the release itself, and lists the names that it then serves.
    @Test
    @Order(2)
    void listNames() throws Exception {
        DirectoryArchive.read(Files.newInputStream(TARGET.resolve(ReleasedData.ARCHIVE)), home);
        Properties facts = new Properties();
        facts.load(new StringReader(Files.readString(home.resolve("facts.properties"))));
        try (NodeProcess node = start()) {
            NodeClients clients = new NodeClients(node, facts);
            ReleasedData.verify(RELEASE, clients);
            Files.write(TARGET.resolve(ReleasedData.NAMES), ServedNames.of(clients));
        }
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("data"))) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    private static void backUp(NodeProcess node, Path file) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(node.httpUrl() + "/api/v1/backup"))
                        .header("Authorization", NodeClients.basic(NodeClients.USER))
                        .build();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            assertThat(client.send(request, HttpResponse.BodyHandlers.ofFile(file)).statusCode())
                    .isEqualTo(200);
        }
    }
}
