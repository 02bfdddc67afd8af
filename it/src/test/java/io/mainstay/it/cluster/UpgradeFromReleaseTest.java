package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.consul.ConsulClient;
import io.mainstay.it.upgrade.Release;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Rolls three nodes from the latest release to this commit, with load on AMQP, Kafka, ZooKeeper, the
/// registry and sagas. One node is rolled back on the way. The load continues after `finalize`.
@LongTest
@Tag("upgrade")
class UpgradeFromReleaseTest {

    private static final int MESSAGES_PER_SECOND = 50;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void releaseReadsSnapshotsWrittenBeforeFinalize() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(directory, 2)) {
            NodeProcess leader = cluster.node(1);
            assertThat(leader.terminate()).isTrue();
            Set<Path> earlier = snapshotManifests();
            leader.restart(JavaProcess.sameClasspath());
            fillSingleReplicaQueue(leader, "orders");
            Conditions.await(
                    "new snapshots",
                    Workload.DEADLINE,
                    () -> Collections.disjoint(earlier, snapshotManifests()));

            assertThat(leader.terminate()).isTrue();
            leader.restart(Release.latest().classpath());
            try (var connection = CrossGroupLoad.connect(leader)) {
                assertThat(connection.createChannel().basicGet("orders", true)).isNotNull();
            }
        }
    }

    /// The new node does not know the format level before it has installed the snapshot of `meta`.
    @Test
    void releaseJoinsUpgradedNodesBeforeFinalize() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(directory, 2)) {
            for (NodeProcess node : cluster.nodes()) {
                assertThat(node.terminate()).isTrue();
                node.restart(JavaProcess.sameClasspath());
            }
            Set<Path> earlier = snapshotManifests();
            fillSingleReplicaQueue(cluster.node(1), "orders");
            Conditions.await(
                    "a new snapshot of meta",
                    Workload.DEADLINE,
                    () ->
                            snapshotManifests().stream()
                                    .anyMatch(
                                            file ->
                                                    file.getParent().endsWith("0")
                                                            && !earlier.contains(file)));

            NodeProcess joined = cluster.join();

            try (var connection = CrossGroupLoad.connect(joined)) {
                assertThat(connection.createChannel().basicGet("orders", true)).isNotNull();
            }
        }
    }

    @Test
    void consulChecksThatTheReleaseCannotRunAreRejectedUntilFinalize() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(directory, 2, ConsulClient.ENABLED)) {
            for (NodeProcess node : cluster.nodes()) {
                assertThat(node.terminate()).isTrue();
                node.restart(JavaProcess.sameClasspath());
            }
            cluster.awaitBalanced();
            ConsulClient consul = new ConsulClient(cluster.node(1));
            String service =
                    "{'Name':'s','Check':{'%s':'127.0.0.1:"
                            + ReservedPorts.reserve()
                            + "','Interval':'1h'}}";

            consul.register(service, "TCP");
            assertThatThrownBy(() -> consul.register(service, "GRPC"))
                    .hasMessageContaining("cluster finalize");

            cluster.cli("finalize");
            consul.register(service, "GRPC");
        }
    }

    /// Lists the first node's snapshots of one raft group of each durable kind.
    private Set<Path> snapshotManifests() throws IOException {
        Set<Path> manifests = new HashSet<>();
        try (var groups =
                Files.newDirectoryStream(directory.resolve("n1/data/snapshots"), "{0,1,10001}")) {
            for (Path group : groups) {
                try (var files = Files.newDirectoryStream(group, "*.manifest")) {
                    files.forEach(manifests::add);
                }
            }
        }
        assertThat(manifests).isNotEmpty();
        return manifests;
    }

    static TestCluster<NodeProcess> startReleased(Path directory, int nodes, String... more)
            throws Exception {
        String released = Release.latest().classpath();
        return new TestCluster<>(
                directory,
                nodes,
                (home, settings) ->
                        NodeProcess.start(
                                JavaProcess.sameJava(),
                                List.of(NodeProcess.C1_ONLY_FLAG),
                                released,
                                home,
                                settings),
                Stream.concat(Stream.of("journal.segment-bytes=16MiB"), Stream.of(more))
                        .toArray(String[]::new));
    }

    @Test
    void queuesWorkAcrossReleasesAndKeepTheirReplicationFactors() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(directory, 3)) {
            cluster.awaitBalanced();
            upgrade(cluster, 1);
            try (Connection upgraded = QueueFlow.connect(cluster.node(1))) {
                upgraded.createChannel().queueDeclare("checks", true, false, false, null);
                try (Connection released = QueueFlow.connect(cluster.node(2))) {
                    startFlows("to-released", upgraded, released);
                    startFlows("from-released", released, upgraded);
                }
                List<QueueFlow> flows = startFlows("mixed", upgraded, upgraded);
                upgrade(cluster, 2);
                upgrade(cluster, 3);
                cluster.awaitBalanced();
                cluster.cli("finalize");
                flows.forEach(QueueFlow::assertRoundTrip);

                QueueFlow single =
                        new QueueFlow("new", QueueFlow.Route.ONE_REPLICA, upgraded, upgraded);
                single.assertRoundTrip();
                String url = cluster.node(1).httpUrl() + "/api/v1/messaging/queues/" + single.name;
                assertThat(CliJson.list(CliJson.parse(TestHttp.get(url).body()), "members"))
                        .hasSize(1);
            }
        }
    }

    private static List<QueueFlow> startFlows(String prefix, Connection from, Connection to)
            throws Exception {
        List<QueueFlow> flows = new ArrayList<>();
        for (QueueFlow.Route route : QueueFlow.Route.values()) {
            flows.add(new QueueFlow(prefix, route, from, to));
        }
        flows.forEach(QueueFlow::assertRoundTrip);
        return flows;
    }

    private static void fillSingleReplicaQueue(NodeProcess node, String name) throws Exception {
        try (var connection = CrossGroupLoad.connect(node);
                var channel = connection.createChannel()) {
            channel.queueDeclare(
                    name,
                    true,
                    false,
                    false,
                    Map.of(
                            "x-queue-type",
                            "quorum",
                            "x-quorum-initial-group-size",
                            1,
                            "x-queue-leader-locator",
                            "client-local"));
            channel.queueBind(name, "amq.direct", name);
            channel.confirmSelect();
            channel.basicPublish("", name, MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[1]);
            channel.waitForConfirmsOrDie(Workload.DEADLINE.toMillis());
        }
    }

    static void upgrade(TestCluster<NodeProcess> cluster, int node) {
        Conditions.await(
                "n" + node + " may stop",
                Workload.DEADLINE,
                () -> cluster.tryCli("may-stop n" + node).exitCode() == 0);
        assertThat(cluster.node(node).terminate()).isTrue();
        cluster.node(node).restart(JavaProcess.sameClasspath());
    }

    @Test
    void loadedClusterIsUpgradedWithoutLoss() throws Exception {
        Release release = Release.latest();
        String released = release.classpath();
        boolean raisesFormat = release.formatLevel() < FormatLevel.NEWEST;
        String present = JavaProcess.sameClasspath();
        List<TestHost> hosts = List.of(TestHost.local(), TestHost.local(), TestHost.local());
        try (TestCluster<NodeProcess> cluster =
                TestCluster.threeVoters(released, directory, hosts, "cluster.replicas=true")) {
            List<NodeProcess> nodes = cluster.nodes();
            try (RollingDeploymentLoad registry = new RollingDeploymentLoad("SHOP", nodes);
                    CheckedQueue queue =
                            new CheckedQueue(
                                    "orders",
                                    nodes.get(0).amqpPort(),
                                    nodes.get(1).amqpPort(),
                                    MESSAGES_PER_SECOND);
                    Workload kafka = new KafkaWorkload(nodes);
                    Workload zooKeeper = new ZooKeeperWorkload(nodes);
                    Workload sagas = new SagaWorkload(nodes)) {
                List<Workload> workloads = List.of(kafka, zooKeeper, sagas);
                workloads.forEach(Workload::start);
                workloads.forEach(Workload::awaitProgress);

                restart(cluster, queue, workloads, 2, present);
                if (raisesFormat) {
                    assertThat(finalizeAt(nodes.getLast()).err())
                            .contains("Upgrade these nodes first");
                }
                restart(cluster, queue, workloads, 2, released);
                for (int node = 0; node < nodes.size(); node++) {
                    restart(cluster, queue, workloads, node, present);
                }
                CliRunner.Result finalized = finalizeAt(nodes.getFirst());
                assertThat(finalized.exitCode()).as(finalized.toString()).isZero();
                assertThat(TestHttp.get(nodes.getFirst().httpUrl() + "/api/v1/cluster").body())
                        .containsPattern("\"format\"\\s*:\\s*" + FormatLevel.NEWEST);
                workloads.forEach(Workload::awaitProgress);
                // This node replays entries of both format levels.
                restart(cluster, queue, workloads, 0, present);

                for (Workload workload : workloads) {
                    workload.stop();
                    workload.verify();
                }
                RollingUpgradeTest.awaitRegisteredOnAll(nodes, registry.registered());
                assertThat(registry.violations()).isEmpty();
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
            }
            nodes.getLast().terminate();
            if (raisesFormat) {
                assertThatThrownBy(() -> nodes.getLast().restart(released))
                        .hasMessageContaining("later release");
            } else {
                nodes.getLast().restart(released);
                cluster.awaitHealth();
            }
        }
    }

    private static void restart(
            TestCluster<NodeProcess> cluster,
            CheckedQueue queue,
            List<Workload> workloads,
            int node,
            String classpath)
            throws Exception {
        RollingUpgradeTest.replace(cluster, queue, cluster.nodes().get(node), classpath);
        cluster.awaitHealth();
        workloads.forEach(Workload::awaitProgress);
    }

    private CliRunner.Result finalizeAt(NodeProcess node) throws Exception {
        return new CliRunner(directory)
                .run(Map.of("MAINSTAY_SERVER", node.httpUrl()), "cluster", "finalize");
    }
}
