package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.EligibleLeadersNotAvailableException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Node 3 has replicas but no Kafka listener, and node 4 has a listener but no replicas.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class KafkaPlacementRequestsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void responsesMatchTheActualPlacement(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.embedded(directory, 2)) {
            cluster.join("kafka.enabled=false");
            cluster.join("cluster.replicas=false");
            cluster.awaitBalanced();
            int port = cluster.node(1).kafkaPort();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
                checkAssignments(admin);
                admin.deleteTopics(List.of("assigned")).all().get();
                create(admin, new NewTopic("single", 3, (short) 1));
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> checkLeaderWithoutListener(cluster.node(1)));
                cluster.stop(3);
                await().atMost(TIMEOUT)
                        .untilAsserted(
                                () -> {
                                    checkElection(
                                            admin,
                                            ElectionType.PREFERRED,
                                            PreferredLeaderNotAvailableException.class);
                                    checkElection(
                                            admin,
                                            ElectionType.UNCLEAN,
                                            EligibleLeadersNotAvailableException.class);
                                });
            }
        }
    }

    private static void checkAssignments(Admin admin) throws Exception {
        create(admin, new NewTopic("assigned", Map.of(0, List.of(1, 2, 3))));
        for (List<Integer> nodes : List.of(List.of(1, 2, 4), List.of(1))) {
            assertThatThrownBy(() -> create(admin, new NewTopic("other", Map.of(0, nodes))))
                    .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
        }
        var topic = admin.describeTopics(List.of("assigned")).allTopicNames().get().get("assigned");
        List<Integer> replicas =
                topic.partitions().getFirst().replicas().stream().map(Node::id).toList();
        assertThat(replicas).containsOnly(1, 2, 3);
        reassign(admin, replicas);
        assertThatThrownBy(() -> reassign(admin, replicas.reversed()))
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
    }

    private static void checkLeaderWithoutListener(TestNode node) throws Exception {
        try (var client = new RawKafkaClient(node)) {
            client.send(new MetadataRequestData().setTopics(null), (short) 12);
            var metadata = client.receive(MetadataResponse.class).data();
            var partitions = metadata.topics().find("single").partitions();
            assertThat(partitions).extracting(each -> each.leaderId()).containsOnly(1, 2, -1);
            assertThat(partitions)
                    .extracting(each -> Errors.forCode(each.errorCode()))
                    .containsOnly(Errors.NONE, Errors.LEADER_NOT_AVAILABLE);
        }
    }

    /// Only the partition whose one replica is down needs an election.
    private static void checkElection(Admin admin, ElectionType type, Class<?> error)
            throws Exception {
        var results = admin.electLeaders(type, null).partitions().get();
        assertThat(results.values())
                .singleElement()
                .satisfies(result -> assertThat(result).containsInstanceOf(error));
    }

    private static void create(Admin admin, NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get();
    }

    private static void reassign(Admin admin, List<Integer> nodes) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(nodes));
        admin.alterPartitionReassignments(Map.of(new TopicPartition("assigned", 0), target))
                .all()
                .get();
    }
}
