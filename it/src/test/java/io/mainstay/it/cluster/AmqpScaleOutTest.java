package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.cli.CliJson;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.QueueFlow.Route;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Raft groups are added, moved and lost under the open channels of RabbitMQ's client.
@LongTest
@Tag("cluster-members")
class AmqpScaleOutTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Map<String, Object> QUORUM = Map.of("x-queue-type", "quorum");

    @TempDir Path home;
    private TestCluster<EmbeddedNode> cluster;
    private final List<Connection> connections = new ArrayList<>();
    private final Set<Route> routes = EnumSet.allOf(Route.class);
    private final List<QueueFlow> flows = new ArrayList<>();
    private final ScheduledExecutorService publishers = Executors.newScheduledThreadPool(16);

    private long publishDelayMs = 250;

    @AfterEach
    void close() {
        publishers.shutdownNow();
        connections.forEach(connection -> connection.abort(1_000));
        cluster.close();
    }

    @Test
    void channelsOutlastGrowthToSixNodes() throws Exception {
        cluster = TestCluster.embedded(home, 1);
        startFlows("first", 1, 1);

        cluster.growTo(3);
        cluster.join("cluster.replicas=false");
        startFlows("from-empty", 4, 2);
        startFlows("to-empty", 3, 4);
        cluster.growTo(6);
        cluster.awaitBalanced();
        flows.forEach(QueueFlow::assertProgress);
        Map.of(Route.ONE_REPLICA, 1, Route.QUORUM, 3, Route.TOPIC_STREAM, 3, Route.FIVE_REPLICAS, 5)
                .forEach(
                        (route, factor) ->
                                awaitAtAllNodes(
                                        "first." + route,
                                        queue ->
                                                members(queue).size() == factor
                                                        && members(queue)
                                                                .contains(
                                                                        CliJson.member(
                                                                                queue, "leader"))
                                                        && !members(queue).contains("rabbit@n4")));
        assertNewQueuesSpread();
    }

    @Test
    void channelsOutlastTheEvacuationOfTheirNode() throws Exception {
        routes.remove(Route.FIVE_REPLICAS);
        cluster = TestCluster.embedded(home, 1, "cluster.max-moves-per-node=16");
        Channel idle = connect(1).createChannel();
        idle.queueDeclare("idle", true, false, false, QUORUM);
        idle.confirmSelect();
        publish(idle, "idle");
        assertThat(idle.messageCount("idle")).isOne();
        startFlows("first", 1, 1);
        cluster.growTo(4);
        cluster.awaitBalanced();
        startFlows("later", 2, 1);

        assertThat(
                        cluster.call(
                                        "POST",
                                        "/copies",
                                        CliJson.write(Map.of("from", "n1", "to", "n4")))
                                .status())
                .isEqualTo(200);
        for (String name :
                List.of("idle", "first.ONE_REPLICA", "first.STREAM", "first.TOPIC_STREAM")) {
            awaitAtAllNodes(
                    name,
                    queue -> !members(queue).isEmpty() && !members(queue).contains("rabbit@n1"));
        }
        cluster.awaitBalanced();
        flows.forEach(QueueFlow::assertProgress);

        publish(idle, "idle");
        awaitAtAllNodes(
                "idle",
                queue ->
                        CliJson.member(queue, "messages") instanceof Number count
                                && count.intValue() == 2);
        assertThat(idle.basicGet("idle", true)).isNotNull();
        assertThat(connect(4).createChannel().queueDelete("idle").getMessageCount()).isOne();
    }

    @Test
    void plannedMovesUnderFullLoadCauseNoNackAndNoDuplicate() throws Exception {
        routes.retainAll(
                Set.of(Route.TOPIC_STREAM, Route.DEAD_LETTER, Route.DELAYED, Route.HALF_MESSAGE));
        publishDelayMs = 1;
        cluster = TestCluster.embedded(home, 1, "cluster.max-moves-per-node=16");
        try (Admin admin =
                Admin.create(
                        Map.of("bootstrap.servers", "127.0.0.1:" + cluster.node(1).kafkaPort()))) {
            NewTopic strict = new NewTopic("b.TOPIC_STREAM", Optional.of(1), Optional.empty());
            admin.createTopics(List.of(strict.configs(Map.of("min.insync.replicas", "3"))))
                    .all()
                    .get();
        }
        startFlows("a", 1, 1);
        startFlows("b", 1, 1);
        cluster.growTo(4);
        cluster.awaitBalanced();
        assertThat(
                        cluster.call(
                                        "POST",
                                        "/copies",
                                        CliJson.write(Map.of("from", "n1", "to", "n4")))
                                .status())
                .isEqualTo(200);
        cluster.awaitStatus(
                "no replicas on n1",
                status -> TestCluster.perNode(status, "queueVotes").getFirst() == 0);
        cluster.awaitBalanced();
        flows.forEach(QueueFlow::assertProgress);
        flows.forEach(QueueFlow::assertNoDuplicates);
    }

    private void assertNewQueuesSpread() throws Exception {
        Channel channel = connect(4).createChannel();
        Map<Object, Integer> queuesByLeader = new HashMap<>();
        for (int i = 0; i < 24; i++) {
            channel.queueDeclare("spread" + i, true, false, false, QUORUM);
            queuesByLeader.merge(CliJson.member(queue(4, "spread" + i), "leader"), 1, Integer::sum);
        }
        System.out.println("24 new queues by leader: " + queuesByLeader);
        assertThat(queuesByLeader).hasSize(5);
    }

    @Test
    void queueIsDeletedWithItsOnlyNode() throws Exception {
        cluster = TestCluster.embedded(home, 3);
        cluster.join("cluster.replicas=false");
        cluster.awaitBalanced();
        connect(3)
                .createChannel()
                .queueDeclare(
                        "lost",
                        true,
                        false,
                        false,
                        Map.of("x-queue-type", "quorum", "x-replicas", 1));
        assertThat(members(queue(4, "lost"))).containsExactly("rabbit@n3");
        String check = "health/checks/quorum-queues-without-elected-leaders/all-vhosts/pattern/";
        assertThat(get(4, check + "lost").status()).isEqualTo(200);
        Channel streams = connect(4).createChannel();
        streams.confirmSelect();
        List<String> topics = List.of("a", "b", "c");
        for (String topic : topics) {
            streams.queueDeclare(
                    topic,
                    true,
                    false,
                    false,
                    Map.of("x-queue-type", "stream", "x-topic", topic, "x-replicas", 1));
            publish(streams, topic);
        }
        String stranded = "";
        for (String topic : topics) {
            stranded = members(queue(4, topic)).contains("rabbit@n3") ? topic : stranded;
        }
        assertThat(stranded).isNotEmpty();
        cluster.stop(3);
        assertThat(streams.queueDeclarePassive(stranded).getQueue()).isEqualTo(stranded);
        Conditions.await(
                "a failed health check", TIMEOUT, () -> get(4, check + "lost").status() == 503);
        assertThat(get(4, check + "unrelated").status()).isEqualTo(200);
        Conditions.await(
                "the node's removal",
                TIMEOUT,
                () -> cluster.call("DELETE", "/nodes/n3?lose-data=true", "").status() == 200);
        Conditions.await(
                "the queue's deletion", TIMEOUT, () -> get(4, "queues/%2F/lost").status() == 404);
    }

    @Test
    void healthCheckFailsAtALeaderThatLostItsQuorum() throws Exception {
        cluster = TestCluster.embedded(home, 3);
        cluster.awaitBalanced();
        try (Connection connection = connect(3)) {
            connection
                    .createChannel()
                    .queueDeclare(
                            "idle",
                            true,
                            false,
                            false,
                            Map.of(
                                    "x-queue-type",
                                    "quorum",
                                    "x-queue-leader-locator",
                                    "client-local"));
        }
        String check = "health/checks/quorum-queues-without-elected-leaders/all-vhosts";
        assertThat(get(3, check).status()).isEqualTo(200);

        cluster.stop(1);
        cluster.stop(2);

        Conditions.await("a failed health check", TIMEOUT, () -> get(3, check).status() == 503);
    }

    private void startFlows(String prefix, int fromNode, int toNode) throws Exception {
        Connection from = connect(fromNode);
        Connection to = connect(toNode);
        from.createChannel().queueDeclare("checks", true, false, false, null);
        for (Route route : routes) {
            QueueFlow flow = new QueueFlow(prefix, route, from, to);
            flows.add(flow);
            var _ =
                    publishers.scheduleWithFixedDelay(
                            flow::publish, 0, publishDelayMs, TimeUnit.MILLISECONDS);
        }
        flows.forEach(QueueFlow::assertProgress);
    }

    private Connection connect(int node) throws Exception {
        connections.add(QueueFlow.connect(cluster.node(node)));
        return connections.getLast();
    }

    private static void publish(Channel channel, String queue) throws Exception {
        channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[1]);
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
    }

    private void awaitAtAllNodes(String name, Predicate<Object> condition) {
        for (int node = 1; node <= cluster.nodes().size(); node++) {
            int at = node;
            Conditions.await(
                    "queue %s at node %d".formatted(name, at),
                    TIMEOUT,
                    () -> condition.test(queue(at, name)));
        }
    }

    private static List<Object> members(Object queue) {
        return List.copyOf(CliJson.list(queue, "members"));
    }

    private Object queue(int node, String name) throws Exception {
        return CliJson.parse(get(node, "queues/%2F/" + name).body());
    }

    /// Calls RabbitMQ's management API as `guest`.
    private TestHttp.Response get(int node, String path) throws Exception {
        return TestHttp.call(
                "GET",
                "http://127.0.0.1:" + cluster.node(node).managementPort() + "/api/" + path,
                "",
                "application/json",
                "Authorization",
                "Basic Z3Vlc3Q6Z3Vlc3Q=");
    }
}
