package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.it.CliRunner;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tests a four-node cluster in which three nodes have queue replicas. The fourth replaces one of
/// them or takes over only its replicas, and leaders move to less loaded nodes. Clients publish and
/// consume throughout.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class SpareNodeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int PER_SECOND = 300;

    private static final Pattern MOVED =
            Pattern.compile("\"name\"\\s*:\\s*\"one\",\\s*\"copies\"\\s*:\\s*false");

    @TempDir Path directory;

    private CliRunner.Result runCli(NodeProcess node, String... command) throws Exception {
        CliRunner.Result ended =
                new CliRunner(directory).run(Map.of("MAINSTAY_SERVER", node.httpUrl()), command);
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
        return ended;
    }

    @Test
    void spareNodeReplacesAnother() throws Exception {
        try (ThreeNodeCluster cluster = new ThreeNodeCluster(directory)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            NodeProcess four = cluster.join("four");
            try (CheckedQueue queue =
                    new CheckedQueue("orders", one.amqpPort(), three.amqpPort(), PER_SECOND)) {
                assertThat(runCli(one, "cluster", "replace", "two", "--dry-run").out())
                        .contains("four takes its place");
                runCli(one, "cluster", "replace", "two", "--yes");
                Conditions.await("the end of its process", TIMEOUT, () -> !two.process().isAlive());
                assertThat(four.process().log()).contains("acquiring them on this node");
                cluster.awaitVoters();
                cluster.awaitHealth();
                assertThat(runCli(one, "cluster", "rebalance", "--dry-run").out())
                        .containsAnyOf("NEW LEADER", "already balanced");
                runCli(three, "cluster", "rebalance");
                runCli(three, "cluster", "drain", "one");
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
            }
        }
    }

    @Test
    void spareNodeTakesOverTheReplicasOfARunningNode() throws Exception {
        try (ThreeNodeCluster cluster = new ThreeNodeCluster(directory)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            NodeProcess four = cluster.join("four");
            String[] move = {"cluster", "move-copies", "one", "--to", "four"};
            try (CheckedQueue queue =
                    new CheckedQueue("orders", two.amqpPort(), three.amqpPort(), PER_SECOND)) {
                assertThat(runCli(two, with(move, "--dry-run")).out()).contains("four acquires");
                assertThat(TestHttp.get(four.httpUrl() + "/api/v1/jobs").body())
                        .contains("\"items\"");
                runCli(two, with(move, "--yes", "--no-wait"));
                awaitLog(four, "acquiring them on this node");
                awaitLog(one, "Removed the replicas of raft groups");
                awaitMoved(two);
                awaitLog(four, "Now serving");
                for (NodeProcess node : List.of(one, four)) {
                    assertThat(node.process().log()).containsOnlyOnce("Starting Mainstay");
                }
                assertThat(runCli(two, "cluster", "move-copies", "--dry-run").out())
                        .containsPattern("one +no ")
                        .containsPattern("four +yes ");
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> brokers(two).equals(Set.of(2, 3, 4)));

                runCli(two, "cluster", "move-copies", "four", "--to", "one", "--yes", "--no-wait");
                awaitLog(four, "Removed the replicas of raft groups");
                awaitLog(one, "Now serving");
                await().atMost(Duration.ofMinutes(2))
                        .ignoreExceptions()
                        .until(() -> brokers(one).equals(Set.of(1, 2, 3)));
                assertThat(one.process().log()).containsOnlyOnce("Starting Mainstay");
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
            }
            // A restart neither loses the new replicas nor brings the removed ones back.
            for (NodeProcess node : List.of(one, four)) {
                assertThat(node.terminate()).isTrue();
                node.restart();
            }
            assertThat(runCli(two, "cluster", "move-copies", "--dry-run").out())
                    .containsPattern("one +yes ")
                    .containsPattern("four +no ");
        }
    }

    /// Returns the ids of the brokers in a node's Kafka metadata.
    private static Set<Integer> brokers(NodeProcess node) throws Exception {
        try (Admin admin =
                Admin.create(
                        Map.of("bootstrap.servers", node.address() + ":" + node.kafkaPort()))) {
            return admin.describeCluster().nodes().get().stream()
                    .map(Node::id)
                    .collect(Collectors.toSet());
        }
    }

    /// An operator cancels the move. Then the target node is killed, and then the source node.
    @Test
    void replicaMoveSurvivesKillsOfItsSourceAndTarget() throws Exception {
        try (ThreeNodeCluster cluster =
                new ThreeNodeCluster(directory, "cluster.copy-bytes-per-second=1MiB")) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            NodeProcess four = cluster.join("four");
            try (QueueBacklog ballast = new QueueBacklog(three.amqpPort());
                    CheckedQueue queue =
                            new CheckedQueue(
                                    "orders", two.amqpPort(), three.amqpPort(), PER_SECOND)) {
                String[] move = {"cluster", "move-copies", "one", "--to", "four", "--yes"};
                CliRunner.RunningCommand waiting =
                        new CliRunner(directory)
                                .start(Map.of("MAINSTAY_SERVER", two.httpUrl()), null, move);
                awaitHalfWay(two);
                runCli(two, "cluster", "move-copies", "one", "--undo");
                assertThat(waiting.await().err()).contains("one keeps its replicas");
                awaitMoving(two, "\"moving\":\"\"");
                cluster.awaitHealth();

                runCli(two, with(move, "--no-wait"));
                awaitHalfWay(two);
                four.kill();
                awaitMoving(two, "Thetargetisunreachable:themoveresumeswhenitisback.");
                assertThat(runCli(two, "cluster", "status").out())
                        .contains("mainstay cluster move-replicas one --undo");
                four.restart();
                awaitHalfWay(two);
                one.kill();
                awaitMoving(two, "\"name\":\"one\",\"state\":\"away\"");
                one.restart();
                awaitMoved(two);
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
                ballast.awaitAllMessages();
            }
        }
    }

    /// Waits until the fourth node has some, but not all, of the replicas.
    private static void awaitHalfWay(NodeProcess asked) {
        awaitMoving(asked, "movingtofour,whichhas[1-7]of8raftgroups");
    }

    private static void awaitMoving(NodeProcess asked, String pattern) {
        Pattern sought = Pattern.compile(pattern);
        Conditions.await(
                pattern,
                TIMEOUT,
                () ->
                        sought.matcher(
                                        TestHttp.get(asked.httpUrl() + "/api/v1/cluster")
                                                .body()
                                                .replaceAll("\\s", ""))
                                .find());
    }

    /// Waits until all nodes are up and the first one has no replicas.
    private static void awaitMoved(NodeProcess asked) {
        Conditions.await(
                "copies that are elsewhere",
                TIMEOUT,
                () -> {
                    String places = TestHttp.get(asked.httpUrl() + "/api/v1/cluster/copies").body();
                    return places.replaceAll("\\s", "").contains("\"objection\":\"\"")
                            && MOVED.matcher(places).find();
                });
    }

    private static String[] with(String[] words, String... more) {
        return Stream.concat(Stream.of(words), Stream.of(more)).toArray(String[]::new);
    }

    private static void awaitLog(NodeProcess node, String message) {
        Conditions.await(message, TIMEOUT, () -> node.process().log().contains(message));
    }
}
