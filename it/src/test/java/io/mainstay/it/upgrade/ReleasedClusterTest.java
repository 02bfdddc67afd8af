package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/// Upgrades the [three nodes][ReleasedCluster] of the releases that cannot roll to this one.
@LongTest
class ReleasedClusterTest {

    @TempDir Path directory;

    private final Properties facts = new Properties();
    private final List<NodeProcess> started = new CopyOnWriteArrayList<>();
    private Release recorded;

    @AfterEach
    void stop() {
        started.forEach(NodeProcess::close);
    }

    private void unpack(Release release) throws Exception {
        recorded = release;
        DirectoryArchive.read(
                Objects.requireNonNull(
                        getClass().getResourceAsStream(release.resource(ReleasedCluster.ARCHIVE))),
                directory);
        try (Reader in = Files.newBufferedReader(directory.resolve("facts.properties"))) {
            facts.load(in);
        }
    }

    /// A node is ready only once a majority runs.
    private CompletableFuture<NodeProcess> start(int index, String classpath) {
        String name = TestCluster.THREE_NAMES.get(index);
        List<String> settings = new ArrayList<>(List.of(ReleasedCluster.SETTINGS));
        settings.add("node.id=" + name);
        settings.add("cluster.address=" + ReleasedCluster.hosts(recorded).get(index).peerAddress());
        return CompletableFuture.supplyAsync(
                () -> {
                    NodeProcess node =
                            NodeProcess.start(
                                    JavaProcess.sameJava(),
                                    List.of(NodeProcess.C1_ONLY_FLAG),
                                    classpath,
                                    directory.resolve(name),
                                    settings.toArray(String[]::new));
                    started.add(node);
                    return node;
                },
                Thread::startVirtualThread);
    }

    private List<NodeProcess> startFirst(int count, String classpath) {
        return IntStream.range(0, count)
                .mapToObj(index -> start(index, classpath))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private static void awaitHealth(NodeClients clients) {
        Conditions.await(
                "a healthy cluster",
                NodeClients.DEADLINE,
                () -> clients.get("cluster").get("state").asString().equals("HEALTHY"));
    }

    private static void finalizeUpgrade(NodeClients clients) {
        String url = clients.node().httpUrl() + "/api/v1/cluster/finalize";
        Conditions.await(
                "the finalized upgrade",
                NodeClients.DEADLINE,
                () ->
                        NodeClients.send("POST", url, "{}", NodeClients.basic(NodeClients.USER))
                                        .status()
                                == 200);
    }

    /// Reads everything from the replicas of the node that had lagged.
    private void verifyAt(NodeProcess third) throws Exception {
        NodeClients clients = new NodeClients(third, facts);
        awaitHealth(clients);
        assertThat(clients.get("cluster").get("format").asInt()).isEqualTo(FormatLevel.MINIMUM);
        clients.api("PUT", "cluster/nodes/one/drained", "");
        clients.api("PUT", "cluster/nodes/two/drained", "");
        Conditions.await(
                "the third node to lead all replicated groups",
                NodeClients.DEADLINE.multipliedBy(2),
                () ->
                        clients.get("cluster")
                                .get("groups")
                                .valueStream()
                                .allMatch(
                                        group ->
                                                group.get("voters").size() < 3
                                                        || group.get("leader").asInt() == 3));
        ReleasedData.verify(recorded, clients);
        ReleasedCluster.verifyQueues(clients);
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_2_0", "V0_3_0"})
    void stoppedClusterOpensWholeAndCanBeFinalized(Release release) throws Exception {
        unpack(release);
        NodeProcess third = startFirst(3, JavaProcess.sameClasspath()).getLast();
        verifyAt(third);

        NodeClients clients = new NodeClients(third, facts);
        finalizeUpgrade(clients);
        assertThat(clients.get("cluster").get("format").asInt()).isEqualTo(FormatLevel.NEWEST);
    }

    @Test
    void nodeNamesPeersThatAreTooOldAndWaitsForTheirUpgrade() throws Exception {
        unpack(Release.V0_3_0);
        List<NodeProcess> old = startFirst(2, Release.V0_3_0.classpath());
        CompletableFuture<NodeProcess> third = start(2, JavaProcess.sameClasspath());
        Path log = directory.resolve("three/node.log");
        Conditions.await(
                "the rejection",
                NodeClients.DEADLINE,
                () ->
                        Files.exists(log)
                                && Files.readString(log)
                                        .matches("(?s).*one[^\n]* runs a release before 0.4.0.*"));
        assertThat(third).isNotDone();

        old.forEach(NodeProcess::kill);
        startFirst(2, JavaProcess.sameClasspath());
        verifyAt(third.join());
    }

    @Test
    void nodeExitsBesideAnUpgradeThatIsNotFinalizedAndRollsAfterwards() throws Exception {
        unpack(Release.V0_3_0);
        String previous = Release.latest().classpath();
        NodeClients first = new NodeClients(startFirst(2, previous).getFirst(), facts);
        assertThatThrownBy(start(2, JavaProcess.sameClasspath())::join)
                .hasMessageContainingAll("Release 0.4.0 runs on", "mainstay cluster finalize");
        assertThat(first.get("cluster").get("format").asInt())
                .isEqualTo(Release.V0_3_0.formatLevel());

        NodeProcess third = start(2, previous).join();
        finalizeUpgrade(first);
        awaitHealth(first);
        third.terminate();
        third.restart(JavaProcess.sameClasspath());
        awaitHealth(first);
        ReleasedCluster.verifyQueues(new NodeClients(third, facts));
    }
}
