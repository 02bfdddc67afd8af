package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Starts three identically configured nodes at once, as a StatefulSet does. They must form one
/// cluster, and stay one cluster whichever node loses its disk.
@LongTest
class ConcurrentBootstrapTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Pattern CLUSTER = Pattern.compile("\"cluster\"\\s*:\\s*\"([^\"]+)\"");
    private static final Pattern NODE = Pattern.compile("\"node\"\\s*:\\s*(\\d+)");
    private static final Pattern VOTERS = Pattern.compile("\"voters\"\\s*:\\s*\\[([^\\]]*)\\]");
    private static final int LEASE_SECONDS = 60;

    @TempDir Path directory;

    private final List<String> addresses =
            IntStream.range(0, 3).mapToObj(i -> "127.0.0.1:" + ReservedPorts.reserve()).toList();
    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void tearDown() {
        nodes.forEach(NodeProcess::close);
    }

    private NodeProcess start(int number) {
        return NodeProcess.start(
                directory.resolve("" + number),
                "node.id=node-" + number,
                "cluster.nodes=" + String.join(",", addresses),
                "cluster.secret=only-these-three-nodes-know-it",
                "cluster.address=" + addresses.get(number));
    }

    /// Returns each node's view of the cluster: the cluster id and the members.
    private Set<String> clusterViews() throws IOException, InterruptedException {
        Set<String> pictures = new HashSet<>();
        for (NodeProcess node : nodes) {
            String body = TestHttp.get(node.httpUrl() + "/api/v1/cluster").body();
            Matcher cluster = CLUSTER.matcher(body);
            assertThat(cluster.find()).as(body).isTrue();
            Matcher each = NODE.matcher(body);
            List<String> numbers = new ArrayList<>();
            while (each.find()) {
                numbers.add(each.group(1));
            }
            pictures.add(cluster.group(1) + " has " + numbers);
        }
        return pictures;
    }

    /// A raft group with only two voters would lose its quorum with one node.
    private void awaitVoters() {
        Conditions.await(
                "three voters in everything that is copied",
                TIMEOUT,
                () -> {
                    String body = TestHttp.get(nodes.get(1).httpUrl() + "/api/v1/cluster").body();
                    Matcher group = VOTERS.matcher(body);
                    Set<Integer> voters = new HashSet<>();
                    while (group.find()) {
                        voters.add(group.group(1).split(",").length);
                    }
                    return voters.equals(Set.of(3));
                });
    }

    private static void awaitRegistered(NodeProcess node, String id) {
        Conditions.await(
                id, TIMEOUT, () -> TestHttp.get(node.eurekaUrl() + "apps/").body().contains(id));
    }

    private static void empty(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private CompletableFuture<NodeProcess> startAsync(int number) {
        return CompletableFuture.supplyAsync(
                () -> start(number), task -> Thread.ofPlatform().start(task));
    }

    private void startAll() throws Exception {
        List<CompletableFuture<NodeProcess>> starts =
                IntStream.range(0, 3).mapToObj(this::startAsync).toList();
        for (CompletableFuture<NodeProcess> started : starts) {
            nodes.add(started.get());
        }
        assertThat(clusterViews()).hasSize(1);
        awaitVoters();
    }

    /// Starts and stops a node as a package does at its installation.
    private void runAlone(int number, boolean storesData) throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("" + number))) {
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/overview").status()).isEqualTo(200);
            if (storesData) {
                assertThat(RedisProbe.call(node, "SET owner " + number)).isEqualTo("OK");
            }
            assertThat(node.terminate()).isTrue();
        }
    }

    @Test
    void idleNodesThatRanAloneFormOneCluster() throws Exception {
        for (int number = 0; number < 3; number++) {
            runAlone(number, false);
        }
        startAll();
    }

    @Test
    void idleNodesJoinTheOneThatHasData() throws Exception {
        for (int number = 0; number < 3; number++) {
            runAlone(number, number == 1);
        }
        startAll();
        assertThat(RedisProbe.call(nodes.getFirst(), "GET owner")).isEqualTo("1");
    }

    @Test
    void secondNodeWithDataRefusesToStart() throws Exception {
        runAlone(0, true);
        runAlone(1, true);
        Path data = directory.resolve("1/data");
        Path aside = Files.move(data, directory.resolve("aside"));
        startAll();
        nodes.get(1).kill();
        empty(data);
        Files.move(aside, data);

        assertThatThrownBy(() -> start(1)).hasMessageContaining("Clusters cannot be merged");
        try (NodeProcess alone = NodeProcess.start(directory.resolve("1"))) {
            assertThat(RedisProbe.call(alone, "GET owner")).isEqualTo("1");
        }
    }

    /// Stops a cluster whose key has changed since a backup, and restores that on the first node.
    private void restoreFirstNode() throws Exception {
        startAll();
        NodeProcess first = nodes.getFirst();
        String backup = directory.resolve("all.backup").toString();
        CliRunner cli = new CliRunner(directory);
        assertThat(RedisProbe.call(first, "SET key before")).isEqualTo("OK");
        assertThat(cli.run(Map.of(), "backup", backup, "--server", first.httpUrl()).exitCode())
                .isZero();
        assertThat(RedisProbe.call(first, "SET key after")).isEqualTo("OK");
        nodes.forEach(NodeProcess::kill);
        tearDown();
        nodes.clear();
        Path data = directory.resolve("0/data");
        empty(data);
        assertThat(cli.run(Map.of(), "restore", backup, "--data", data.toString()).exitCode())
                .isZero();
    }

    @Test
    void restoredNodeThatStartsFirstLeavesTheIntactMajorityInService() throws Exception {
        restoreFirstNode();
        CompletableFuture<NodeProcess> restored = startAsync(0);
        Conditions.await(
                "the peer port of the restored node",
                TIMEOUT,
                () -> ClusterDirectory.isListening(addresses.getFirst()));
        for (var intact : List.of(startAsync(1), startAsync(2))) {
            nodes.add(intact.get());
        }

        assertThatThrownBy(() -> nodes.add(restored.get()))
                .hasMessageContaining("Clusters cannot be merged");
        assertThat(RedisProbe.call(nodes.getFirst(), "GET key")).isEqualTo("after");
    }

    @Test
    void emptyNodesJoinTheRestoredOne() throws Exception {
        restoreFirstNode();
        empty(directory.resolve("1/data"));
        empty(directory.resolve("2/data"));
        startAll();
        assertThat(RedisProbe.call(nodes.getLast(), "GET key")).isEqualTo("before");
    }

    @Test
    void emptyDirectoryDoesNotDropTheOnlyReplicaOfAQueue() throws Exception {
        startAll();
        NodeProcess node = nodes.getLast();
        try (Connection connection = connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("single", true, false, false, Map.of("x-replicas", 1));
            channel.basicPublish("", "single", MessageProperties.PERSISTENT_BASIC, new byte[1]);
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
        Path data = directory.resolve("2/data");
        node.kill();
        Path unmounted = Files.move(data, directory.resolve("unmounted"));
        node.restart();
        Conditions.await(
                "the new member in every replicated group",
                TIMEOUT,
                () ->
                        CliJson.list(
                                        CliJson.parse(
                                                TestHttp.get(node.httpUrl() + "/api/v1/cluster")
                                                        .body()),
                                        "groups")
                                .stream()
                                .map(group -> TestCluster.ids(group, "voters"))
                                .allMatch(
                                        voters ->
                                                voters.size() == 1
                                                        || (voters.size() == 3
                                                                && voters.contains(4))));
        assertThat(clusterViews()).singleElement().asString().contains("[1, 2, 3, 4]");

        node.kill();
        empty(data);
        Files.move(unmounted, data);
        node.restart();
        try (Connection connection = connect(nodes.getFirst())) {
            assertThat(connection.createChannel().basicGet("single", true)).isNotNull();
        }
    }

    private static Connection connect(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    @Test
    void nodesStayOneClusterWhicheverLosesItsDisk() throws Exception {
        startAll();
        try (HeartbeatingClient client =
                new HeartbeatingClient("ORDERS", "before", LEASE_SECONDS, nodes, 2)) {
            awaitRegistered(nodes.getFirst(), client.id());
            wipeBootstrapNode(client);
            assertThat(client.violations()).isEmpty();
        }
    }

    private void wipeBootstrapNode(HeartbeatingClient client) throws IOException {
        int founder = addresses.indexOf(addresses.stream().sorted().toList().getFirst());
        NodeProcess lost = nodes.get(founder);
        lost.kill();
        empty(directory.resolve(founder + "/data"));
        lost.restart();
        awaitRegistered(lost, client.id());
        Conditions.await(
                "the same cluster with the new node in the place of the old one",
                TIMEOUT,
                () ->
                        clusterViews().size() == 1
                                && clusterViews().toString().contains("[2, 3, 4]"));
    }
}
