package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mainstay.cli.CliJson;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.EligibleLeadersNotAvailableException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.errors.ReassignmentInProgressException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

@LongTest
class KafkaPlacementRequestsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void assignmentsElectionsAndReassignmentsAreHonoured(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.embedded(directory, 4);
                Admin admin = Admin.create(config(cluster.node(4)))) {
            cluster.awaitBalanced();
            admin.createTopics(
                            List.of(
                                    new NewTopic(
                                            "assigned",
                                            Map.of(0, List.of(4, 2, 1), 1, List.of(2, 3, 4))),
                                    new NewTopic("one", Map.of(0, List.of(3), 1, List.of(3))),
                                    new NewTopic("two", Map.of(0, List.of(3, 1)))))
                    .all()
                    .get();
            admin.createPartitions(
                            Map.of(
                                    "assigned",
                                    NewPartitions.increaseTo(3, List.of(List.of(1, 4, 3)))))
                    .all()
                    .get();
            assertThat(replicas(admin, "assigned"))
                    .containsExactly(List.of(4, 2, 1), List.of(2, 3, 4), List.of(1, 4, 3));
            assertThat(replicas(admin, "two").getFirst()).hasSize(3).startsWith(3, 1);
            awaitLeaders(admin, "assigned", 4, 2, 1);
            awaitLeaders(admin, "one", 3, 3);
            assertThat(produce(cluster.node(1), "assigned", 0)).isZero();

            for (List<Integer> nodes :
                    List.of(List.of(1, 2, 4), List.of(2, 4, 1), List.of(3, 2, 1))) {
                reassign(admin, nodes);
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        admin.listPartitionReassignments()
                                                .reassignments()
                                                .get()
                                                .isEmpty());
                admin.electLeaders(ElectionType.PREFERRED, null).all().get();
                awaitLeaders(admin, "assigned", nodes.getFirst(), 2, 1);
                await().atMost(TIMEOUT)
                        .until(() -> replicas(admin, "assigned").getFirst(), nodes::equals);
            }
            assertThat(produce(cluster.node(1), "assigned", 0)).isOne();
            assertThatThrownBy(() -> reassign(admin, List.of(1)))
                    .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
            checkSharedGroup(admin);

            int groups = CliJson.list(cluster.status(), "groups").size();
            admin.deleteTopics(List.of("assigned")).all().get();
            create(admin, new NewTopic("again", Map.of(0, List.of(4, 1, 2))));
            awaitLeaders(admin, "again", 4);
            assertThat(CliJson.list(cluster.status(), "groups")).hasSize(groups);
        }
    }

    @Test
    void pinsOutlastARebalanceAndYieldToARemoval(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.embedded(directory, 4, "cluster.max-moves-per-node=16");
                Admin admin = Admin.create(config(cluster.node(1)))) {
            create(admin, new NewTopic("assigned", Map.of(0, List.of(4, 2, 1))));
            create(admin, new NewTopic("one", Map.of(0, List.of(4))));
            assertThat(produce(cluster.node(1), "assigned", 0)).isZero();
            assertThat(produce(cluster.node(1), "one", 0)).isZero();
            cluster.cli("rebalance --seconds 1");
            awaitLeaders(admin, "assigned", 4);
            cluster.cli("remove n4 --yes");
            awaitReplicas(admin, 1, 2, 3);
            assertThat(produce(cluster.node(1), "assigned", 0)).isOne();
            assertThat(produce(cluster.node(1), "one", 0)).isOne();
        }
    }

    @Test
    void cancellationRestoresTheReplicas(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.embedded(directory, 4, "cluster.auto-balance=false");
                Admin admin = Admin.create(config(cluster.node(1)))) {
            create(admin, new NewTopic("assigned", Map.of(0, List.of(1, 2, 3))));
            assertThat(produce(cluster.node(1), "assigned", 0)).isZero();
            assertThatThrownBy(() -> cancel(admin))
                    .hasCauseInstanceOf(NoReassignmentInProgressException.class);

            reassign(admin, List.of(1, 2, 4));
            try {
                cancel(admin);
            } catch (ExecutionException tooLate) {
                assertThat(tooLate.getCause())
                        .isInstanceOfAny(
                                NoReassignmentInProgressException.class,
                                ReassignmentInProgressException.class);
                reassign(admin, List.of(1, 2, 3));
            }
            awaitReplicas(admin, 1, 2, 3);

            cluster.stop(4);
            reassign(admin, List.of(1, 2, 4));
            assertThat(admin.listPartitionReassignments().reassignments().get().values())
                    .singleElement()
                    .satisfies(
                            move -> {
                                assertThat(move.addingReplicas()).containsExactly(4);
                                assertThat(move.removingReplicas()).containsExactly(3);
                            });
            cancel(admin);
            awaitReplicas(admin, 1, 2, 3);
            assertThat(produce(cluster.node(1), "assigned", 0)).isOne();
        }
    }

    private static void cancel(Admin admin) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(new TopicPartition("assigned", 0), Optional.empty()))
                .all()
                .get();
    }

    private static void awaitReplicas(Admin admin, Integer... nodes) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> {
                            assertThat(admin.listPartitionReassignments().reassignments().get())
                                    .isEmpty();
                            assertThat(replicas(admin, "assigned").getFirst())
                                    .containsExactlyInAnyOrder(nodes);
                        });
    }

    /// Node 3 has no Kafka listener, and either of the remaining voters may win an election.
    @Test
    void partitionsFailOverToANodeWithAListener(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.embedded(directory, 2, "cluster.min-replication-factor=3");
                Admin admin = Admin.create(config(cluster.node(1)))) {
            create(admin, new NewTopic("early", Map.of(0, List.of(2))));
            awaitLeaders(admin, "early", 2);
            cluster.join("kafka.enabled=false");
            create(admin, new NewTopic("wide", 8, (short) 3));
            cluster.awaitBalanced();
            cluster.stop(2);
            awaitLeaders(admin, "wide", 1, 1, 1, 1, 1, 1, 1, 1);
            assertThat(produce(cluster.node(1), "early", 0)).isZero();
            create(admin, new NewTopic("degraded", Map.of(0, List.of(1))));
            assertThat(replicas(admin, "degraded")).containsExactly(List.of(1, 2, 3));
        }
    }

    private static void checkSharedGroup(Admin admin) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(List.of(4)));
        var first = new TopicPartition("one", 0);
        assertThatThrownBy(
                        () -> admin.alterPartitionReassignments(Map.of(first, target)).all().get())
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
        admin.alterPartitionReassignments(
                        Map.of(first, target, new TopicPartition("one", 1), target))
                .all()
                .get();
        awaitLeaders(admin, "one", 4, 4);
    }

    private static Map<String, Object> config(TestNode node) {
        return Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort());
    }

    private static long produce(TestNode node, String topic, int partition) throws Exception {
        try (var producer =
                new KafkaProducer<>(config(node), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, partition, null, "x"))
                    .get(1, TimeUnit.MINUTES)
                    .offset();
        }
    }

    private static List<TopicPartitionInfo> partitions(Admin admin, String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
    }

    private static List<List<Integer>> replicas(Admin admin, String topic) throws Exception {
        return partitions(admin, topic).stream()
                .map(each -> each.replicas().stream().map(Node::id).toList())
                .toList();
    }

    private static void awaitLeaders(Admin admin, String topic, Integer... leaders) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () ->
                                assertThat(partitions(admin, topic))
                                        .map(
                                                each ->
                                                        each.leader() == null
                                                                ? -1
                                                                : each.leader().id())
                                        .containsExactly(leaders));
    }

    /// Node 3 has replicas but no Kafka listener, and node 4 has a listener but no replicas.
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
                for (int factor : List.of(1, 3)) {
                    create(admin, new NewTopic("any-" + factor, 3, (short) factor));
                    for (int partition = 0; partition < 3; partition++) {
                        assertThat(produce(cluster.node(1), "any-" + factor, partition)).isZero();
                    }
                    admin.deleteTopics(List.of("any-" + factor)).all().get();
                }
                create(
                        admin,
                        new NewTopic(
                                "single", Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3))));
                await().atMost(TIMEOUT)
                        .untilAsserted(
                                () ->
                                        assertThat(
                                                        TestHttp.get(
                                                                        cluster.node(1).httpUrl()
                                                                                + "/api/v1/overview")
                                                                .body())
                                                .contains(
                                                        "partitions-unreachable", "topic single"));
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
        for (List<Integer> nodes : List.of(List.of(1, 2, 4), List.of(9))) {
            assertThatThrownBy(() -> create(admin, new NewTopic("other", Map.of(0, nodes))))
                    .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
        }
        reassign(admin, List.of(3, 2, 1));
        assertThat(replicas(admin, "assigned")).containsExactly(List.of(3, 2, 1));
        awaitLeaders(admin, "assigned", 2);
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
