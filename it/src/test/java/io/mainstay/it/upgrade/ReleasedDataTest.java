package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;

/// Opens the data directory of a killed node of each release, and its backup, with all domains in use.
///
/// [ReleasedDataMaker] wrote them. They are never written again: a later release adds its own.
@ParameterizedClass
@EnumSource(Release.class)
class ReleasedDataTest {

    @Parameter Release release;

    @TempDir Path directory;

    private final Properties facts = new Properties();

    private InputStream resource(String name) {
        return Objects.requireNonNull(
                ReleasedDataTest.class.getResourceAsStream(release.resource(name)), name);
    }

    @BeforeEach
    void unpack() throws Exception {
        DirectoryArchive.read(resource(ReleasedData.ARCHIVE), directory);
        try (Reader in = Files.newBufferedReader(directory.resolve("facts.properties"))) {
            facts.load(in);
        }
    }

    private static NodeProcess start(Path home, String... more) {
        return NodeProcess.start(
                home,
                Stream.concat(ReleasedData.SETTINGS.stream(), Stream.of(more))
                        .toArray(String[]::new));
    }

    @Test
    void dataDirectoryIsComplete() throws Exception {
        try (NodeProcess node = start(directory)) {
            NodeClients clients = new NodeClients(node, facts);
            ReleasedData.verify(release, clients);
            if (release == Release.latest()) {
                assertReleasedNamesAreServed(clients);
            }
        }
    }

    private void assertReleasedNamesAreServed(NodeClients clients) throws Exception {
        try (InputStream names = resource(ReleasedData.NAMES)) {
            List<String> missing =
                    new ArrayList<>(
                            new String(names.readAllBytes(), StandardCharsets.UTF_8)
                                    .lines()
                                    .toList());
            missing.removeAll(ServedNames.of(clients));
            assertThat(missing)
                    .as("metrics and JSON fields of %s that are gone", release)
                    .isEmpty();
        }
    }

    @Test
    @LongTest
    void backupIsRestoredCompletely() throws Exception {
        Path home = directory.resolve("restored");
        CliRunner.Result restore =
                new CliRunner(directory)
                        .run(
                                Map.of(),
                                "restore",
                                "backup",
                                "--data",
                                home.resolve("data").toString());
        assertThat(restore.exitCode()).as(restore.toString()).isZero();
        facts.put(NodeClients.RESTORED, "true");
        try (NodeProcess node = start(home)) {
            ReleasedData.verify(release, new NodeClients(node, facts));
        }
    }

    @Test
    @LongTest
    void backupIsRestoredInParts() throws Exception {
        for (int part = 1; part <= 2; part++) {
            CliRunner.Result restore =
                    new CliRunner(directory)
                            .run(
                                    Map.of(),
                                    "restore",
                                    "backup",
                                    "--part=" + part + "/2",
                                    "--data=n" + part + "/data");
            assertThat(restore.exitCode()).as(restore.toString()).isZero();
        }
        facts.put(NodeClients.RESTORED, "true");
        try (NodeProcess first = start(directory.resolve("n1"))) {
            NodeClients clients = new NodeClients(first, facts);
            String address = TestHost.local().peerAddress();
            String token =
                    clients.api("POST", "cluster/invitations", "{'address':'" + address + "'}")
                            .get("token")
                            .asString();
            try (var _ =
                    start(
                            directory.resolve("n2"),
                            "cluster.join=" + address,
                            "cluster.token=" + token,
                            "cluster.address=" + TestHost.local().peerAddress())) {
                Conditions.await(
                        "all parts",
                        NodeClients.DEADLINE,
                        () -> clients.get("cluster").get("balanced").asBoolean());
                ReleasedData.verify(release, clients);
            }
        }
    }
}
