package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Subscription;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Three nodes for everything but topics, and three topic nodes, which are all killed.
@LongTest
@Tag("cluster-growth")
class NodeRolesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String OTHER_ROLES = "node.roles=services,keys,queues";

    @Test
    void lossOfAllTopicNodesDisturbsNoOtherFeature(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.processes(directory, 0, "groups.data=2")) {
            for (int id = 1; id <= 6; id++) {
                cluster.join(id % 2 == 0 ? OTHER_ROLES : "node.roles=topics");
            }
            NodeProcess survivor = cluster.node(2);
            Conditions.await(
                    "the first key",
                    TIMEOUT,
                    () -> "OK".equals(RedisProbe.call(survivor, "SET k 1")));
            cluster.awaitBalanced();
            for (String group : List.of("meta", "services 1", "keyspace", "1", "2")) {
                assertThat(cluster.voters(group)).as(group).containsOnly(2, 4, 6);
            }
            assertThat(nodesOfNewTopic(survivor)).containsOnly(1, 3, 5);
            assertThat(cluster.cli("status")).containsPattern("n3 +topics");

            try (MainstayClient client =
                    MainstayClient.connect(
                            ClientOptions.builder().addresses(address(cluster.node(1))).build())) {
                client.register(Instance.of("orders", "first", "127.0.0.1", 8080).build());
                Subscription orders = client.subscribe("orders");
                List<String> serviceNodes =
                        Stream.of(2, 4, 6).map(cluster::node).map(NodeRolesTest::address).toList();
                Conditions.await(
                        "the client has left the topic node",
                        TIMEOUT,
                        () ->
                                serviceNodes.contains(client.state().address())
                                        && orders.view().instances().size() == 1);
                Set<Integer> sizes = ConcurrentHashMap.newKeySet();
                orders.onChange(view -> sizes.add(view.instances().size()));

                List.of(1, 3, 5).forEach(cluster::stop);

                client.register(Instance.of("orders", "second", "127.0.0.1", 8081).build());
                Conditions.await("the new instance", TIMEOUT, () -> sizes.contains(2));
                assertThat(RedisProbe.call(survivor, "INCR k")).isEqualTo(2L);
                assertNewQueueWorks(survivor);
                assertThat(sizes).doesNotContain(0);
            }
        }
    }

    private static String address(NodeProcess node) {
        return "127.0.0.1:" + node.grpcPort();
    }

    private static List<Integer> nodesOfNewTopic(NodeProcess node) throws Exception {
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()))) {
            admin.createTopics(List.of(new NewTopic("events", 12, (short) 3))).all().get();
            return admin
                    .describeTopics(List.of("events"))
                    .allTopicNames()
                    .get()
                    .get("events")
                    .partitions()
                    .stream()
                    .flatMap(partition -> partition.replicas().stream())
                    .map(Node::id)
                    .toList();
        }
    }

    private static void assertNewQueueWorks(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.port("amqp"));
        try (var connection = factory.newConnection();
                var channel = connection.createChannel()) {
            channel.queueDeclare("jobs", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "jobs", null, new byte[] {7});
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
            assertThat(channel.basicGet("jobs", true).getBody()).containsExactly(7);
        }
    }
}
