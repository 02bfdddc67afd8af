package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.TestCluster.perNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.nacos.NamingApi;
import io.mainstay.it.rocketmq.RemotingWireClient;
import io.mainstay.it.stomp.RawStompClient;
import io.mainstay.it.upgrade.Release;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.TestHost;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Rolls three nodes from each release to this commit, with load on AMQP, Kafka, ZooKeeper, the
/// registry and sagas. One node is rolled back on the way. The load continues after `finalize`.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class UpgradeFromReleaseTest {

    private static final int MESSAGES_PER_SECOND = 50;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static String releasedClasspath;

    @BeforeAll
    static void buildRelease() throws Exception {
        releasedClasspath = Release.V0_2_0.classpath();
    }

    /// Until then three nodes host all data, and a node's replicas move together.
    @Test
    void dataSpreadsOverAllNodesAfterFinalize() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(3)) {
            awaitThreeDataNodes(cluster);
            cluster.growTo(5);
            upgrade(cluster, 1);
            try (Admin admin =
                    Admin.create(
                            Map.of(
                                    "bootstrap.servers",
                                    "127.0.0.1:" + cluster.node(1).kafkaPort()))) {
                NewTopic assigned = new NewTopic("assigned", Map.of(0, List.of(1, 2, 3)));
                assertThat(
                                admin.createTopics(List.of(assigned))
                                        .replicationFactor("assigned")
                                        .get())
                        .isEqualTo(3);
            }
            try (MixedLoad load = new MixedLoad(List.of(cluster.node(1)))) {
                for (int node = 2; node <= 5; node++) {
                    upgrade(cluster, node);
                    load.awaitProgress();
                }
                assertThat(perNode(cluster.awaitBalanced(), "queueVotes"))
                        .containsExactly(8L, 8L, 8L, 0L, 0L);
                assertThat(cluster.cli("replace n2 --dry-run")).contains("replicas of all data");
                cluster.cliOnceTargetResponds("move-copies n3 --to n4 --yes");
                assertThat(perNode(cluster.awaitBalanced(), "queueVotes"))
                        .containsExactly(8L, 8L, 0L, 8L, 0L);

                cluster.cli("finalize");
                cluster.cli("move-copies n3 --undo");
                assertThat(perNode(cluster.awaitBalanced(), "bytes"))
                        .allSatisfy(
                                bytes ->
                                        assertThat((double) bytes / QueueBacklog.TOTAL_BYTES)
                                                .isBetween(0.3, 0.9));
                load.awaitProgress();
                load.stopAndVerify();
            }
        }
    }

    /// The second node of two has only observers, and its leader serves no forwarded requests.
    @Test
    void upgradedSecondNodeServesTopicsOfAReleasedLeader() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(2)) {
            NodeProcess second = cluster.node(2);
            String topic = "/api/v1/messaging/topics/orders";
            String records = topic + "/partitions/0/records";
            assertThat(TestHttp.call("PUT", cluster.node(1).httpUrl() + topic, "{}").status())
                    .isEqualTo(200);
            Conditions.await(
                    "a read before the upgrade",
                    Workload.DEADLINE,
                    () -> TestHttp.get(second.httpUrl() + records).status() == 200);

            assertThat(second.terminate()).isTrue();
            second.restart(JavaProcess.sameClasspath());

            Conditions.await(
                    "a read after the upgrade",
                    Workload.DEADLINE,
                    () -> TestHttp.get(second.httpUrl() + records).status() == 200);
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(second.amqpPort());
            try (var connection = factory.newConnection()) {
                var channel = connection.createChannel();
                channel.queueDeclare(
                        "orders",
                        true,
                        false,
                        false,
                        Map.of("x-queue-type", "stream", "x-topic", "orders"));
                channel.confirmSelect();
                channel.basicPublish(
                        "", "orders", null, "forwarded".getBytes(StandardCharsets.UTF_8));
                channel.waitForConfirmsOrDie(Workload.DEADLINE.toMillis());
            }
            assertThat(TestHttp.get(second.httpUrl() + records).body()).contains("forwarded");
        }
    }

    @Test
    void releaseReadsSnapshotsWrittenBeforeFinalize() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(2)) {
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
            leader.restart(releasedClasspath);
            try (var connection = CrossGroupLoad.connect(leader)) {
                assertThat(connection.createChannel().basicGet("orders", true)).isNotNull();
            }
        }
    }

    /// Lists the first node's snapshots of one raft group of each durable kind.
    private Set<Path> snapshotManifests() throws IOException {
        Set<Path> manifests = new HashSet<>();
        try (var groups =
                Files.newDirectoryStream(
                        directory.resolve("n1/data/snapshots"), "{0,1,10001,3????}")) {
            for (Path group : groups) {
                try (var files = Files.newDirectoryStream(group, "*.manifest")) {
                    files.forEach(manifests::add);
                }
            }
        }
        assertThat(manifests).isNotEmpty();
        return manifests;
    }

    @Test
    void onlyEphemeralNacosInstancesAreAcceptedBeforeFinalize() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(3)) {
            awaitThreeDataNodes(cluster);
            upgrade(cluster, 1);
            NamingApi api = new NamingApi(cluster.node(1).nacosAddress());
            String instance =
                    " /v1/ns/instance serviceName=web ip="
                            + NamingApi.IP
                            + " metadata=preserved.heart.beat.timeout=300000,preserved.ip.delete.timeout=300000 port=";
            NamingApi.await(
                    "a registration", () -> api.call("POST" + instance + 1).status() == 200);
            for (String request :
                    List.of(
                            "POST" + instance + "2 ephemeral=false",
                            "PUT" + instance + "1 weight=2",
                            "POST /v1/cs/configs dataId=a group=G content=x",
                            "PUT /v1/ns/service serviceName=web")) {
                NamingApi.await(
                        "a rejection of " + request,
                        () -> api.call(request).body().contains("finalize"));
            }
            NamingApi.await(
                    "a registration", () -> api.call("POST" + instance + 3).status() == 200);
            assertThat(api.ports("web")).containsExactly(1, 3);
            String released = cluster.node(2).httpUrl() + "/api/v1/registry/services/WEB";
            NamingApi.await(
                    "the instance on a released node",
                    () -> TestHttp.get(released).body().contains("#3#"));
        }
    }

    @Test
    void redisKeysAreAcceptedAfterFinalize() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(3, "redis.enabled=true")) {
            awaitThreeDataNodes(cluster);
            upgrade(cluster, 1);
            assertThat(RedisProbe.call(cluster.node(1), "INCR n")).asString().contains("finalize");
            upgrade(cluster, 2);
            upgrade(cluster, 3);
            Conditions.await(
                    "finalize",
                    Workload.DEADLINE,
                    () -> cluster.tryCli("finalize").exitCode() == 0);
            for (int node = 1; node <= 3; node++) {
                assertThat(RedisProbe.call(cluster.node(node), "INCR n")).isEqualTo((long) node);
            }
            assertThat(cluster.voters("keyspace")).containsExactly(1, 2, 3);
        }
    }

    @Test
    void rocketMqIsServedAfterFinalizeAlsoOnOldTopics() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(3, "rocketmq.enabled=true")) {
            awaitThreeDataNodes(cluster);
            assertThat(
                            TestHttp.call(
                                            "PUT",
                                            cluster.node(1).httpUrl()
                                                    + "/api/v1/messaging/topics/orders",
                                            "{}")
                                    .status())
                    .isEqualTo(200);
            upgrade(cluster, 1);
            try (var wire = new RemotingWireClient(cluster.node(1).rocketMqAddress())) {
                assertThat(wire.send("orders", "", "early").getRemark()).contains("finalize");
                assertThat(wire.heartbeat("c", "g", "orders").getRemark()).contains("finalize");
            }
            upgrade(cluster, 2);
            upgrade(cluster, 3);
            Conditions.await(
                    "finalize",
                    Workload.DEADLINE,
                    () -> cluster.tryCli("finalize").exitCode() == 0);
            for (NodeProcess node : cluster.nodes()) {
                try (var wire = new RemotingWireClient(node.rocketMqAddress())) {
                    Conditions.await(
                            "a send",
                            Workload.DEADLINE,
                            () -> wire.send("orders", "", "first").getCode() == 0);
                    long id = RemotingWireClient.idOf(wire.send("orders", "", "late"));
                    assertThat(wire.call(36, "group=g&delayLevel=-1&offset=" + id).getCode())
                            .isZero();
                    assertThat(wire.poll("%DLQ%g", 0).getFirst().getBody())
                            .asString()
                            .isEqualTo("late");
                }
            }
        }
    }

    @Test
    void stompIsRefusedUntilFinalize() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(3, "stomp.enabled=true")) {
            awaitThreeDataNodes(cluster);
            upgrade(cluster, 1);
            int port = cluster.node(1).port("stomp");
            try (var client = new RawStompClient(port)) {
                assertThat(client.tryConnect("").body()).contains("finalize");
            }
            upgrade(cluster, 2);
            upgrade(cluster, 3);
            Conditions.await(
                    "finalize",
                    Workload.DEADLINE,
                    () -> cluster.tryCli("finalize").exitCode() == 0);
            try (var client = new RawStompClient(port).connect("")) {
                client.call("SUBSCRIBE|id:1|destination:/topic/t");
                client.call("SEND|destination:/topic/t", "late");
                assertThat(client.message().body()).isEqualTo("late");
            }
        }
    }

    private TestCluster<NodeProcess> startReleased(int nodes, String... more) throws Exception {
        return new TestCluster<>(
                directory,
                nodes,
                (home, settings) ->
                        NodeProcess.start(
                                JavaProcess.sameJava(),
                                List.of(NodeProcess.C1_ONLY_FLAG),
                                releasedClasspath,
                                home,
                                settings),
                Stream.concat(Stream.of("journal.segment-bytes=16MiB"), Stream.of(more))
                        .toArray(String[]::new));
    }

    @Test
    void queuesWorkAcrossReleasesAndKeepTheirReplicationFactors() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(3)) {
            awaitThreeDataNodes(cluster);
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

    private static void awaitThreeDataNodes(TestCluster<NodeProcess> cluster) {
        cluster.awaitStatus(
                "three data nodes",
                status -> perNode(status, "queueVotes").equals(List.of(8L, 8L, 8L)));
    }

    @Test
    void backupsIncludeOtherNodesSingleReplicaQueuesAfterFinalize() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(3)) {
            awaitThreeDataNodes(cluster);
            new QueueBacklog(cluster.node(1).amqpPort()).close();
            fillSingleReplicaQueue(cluster.node(2), "kept");
            fillSingleReplicaQueue(cluster.node(3), "remote");
            upgrade(cluster, 2);
            assertBackupRestores(cluster.node(2), "mixed", false);

            upgrade(cluster, 1);
            upgrade(cluster, 3);
            Conditions.await(
                    "finalize",
                    Workload.DEADLINE,
                    () -> cluster.tryCli("finalize").exitCode() == 0);
            assertBackupRestores(cluster.node(2), "finalized", true);
        }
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

    private void assertBackupRestores(NodeProcess source, String name, boolean isComplete)
            throws Exception {
        Path home = directory.resolve(name);
        String file = home + ".backup";
        CliRunner cli = new CliRunner(directory);
        for (CliRunner.Result result :
                List.of(
                        cli.run(Map.of(), "backup", file, "--server", source.httpUrl()),
                        cli.run(Map.of(), "restore", file, "--data", home + "/data"))) {
            assertThat(result.exitCode()).as(result.toString()).isZero();
            assertThat(result.err()).doesNotContain("kept");
            assertThat(result.err().contains("queue remote on n3")).isEqualTo(!isComplete);
        }
        try (EmbeddedNode copy = EmbeddedNode.start(home);
                var connection = CrossGroupLoad.connect(copy)) {
            QueueBacklog.consumeAllAt(copy);
            assertThat(connection.createChannel().basicGet("kept", true)).isNotNull();
            if (isComplete) {
                var channel = connection.createChannel();
                channel.basicPublish("amq.direct", "remote", null, new byte[2]);
                assertThat(channel.basicGet("remote", true).getBody()).hasSize(1);
                assertThat(channel.basicGet("remote", true).getBody()).hasSize(2);
            }
        }
    }

    private static void upgrade(TestCluster<NodeProcess> cluster, int node) {
        Conditions.await(
                "n" + node + " may stop",
                Workload.DEADLINE,
                () -> cluster.tryCli("may-stop n" + node).exitCode() == 0);
        assertThat(cluster.node(node).terminate()).isTrue();
        cluster.node(node).restart(JavaProcess.sameClasspath());
    }

    @ParameterizedTest
    @EnumSource
    void loadedClusterIsUpgradedWithoutLoss(Release release) throws Exception {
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
                        .hasMessageFindingMatch(
                                "later release|start the release that wrote it|a snapshot has state of machine 23");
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
