package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.TestCluster.perNode;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Replaces and removes nodes that hold topics with one, three and five replicas.
@LongTest
@ExtendWith(ClusterPermit.class)
@Tag("cluster-members")
class NodeRemovalTest {
    private static final int PARTITIONS = 12;
    private static final List<Integer> FACTORS = List.of(1, 3, 5);

    @TempDir Path directory;

    @Test
    void sixthNodeIsReplacedByTheOthers() throws Exception {
        try (var cluster = TestCluster.embedded(directory, 6);
                Admin admin = Admin.create(config(cluster))) {
            createTopics(cluster, admin, FACTORS);
            assertThat(cluster.cli("may-stop n6")).contains("unavailable until it is back");
            assertNeedsConsent(cluster, "remove n6 --now --yes");
            assertThat(cluster.call("DELETE", "/nodes/n6", "").status()).isEqualTo(409);

            cluster.cli("replace n6 --yes");
            assertThat(perNode(cluster.status(), "queueVotes")).hasSize(5).doesNotContain(0L);
            assertComplete(admin, FACTORS);
        }
    }

    @Test
    void fifthNodeIsRemovedWithAWarningAboutFiveReplicas() throws Exception {
        try (var cluster = TestCluster.embedded(directory, 5);
                Admin admin = Admin.create(config(cluster))) {
            createTopics(cluster, admin, FACTORS);
            assertThat(cluster.tryCli("move-replicas n5 --yes").err())
                    .contains("need 5 other nodes");
            assertThat(cluster.cli("remove n5 --yes"))
                    .contains("Too few nodes remain for 5 replicas");
            assertComplete(admin, FACTORS);
        }
    }

    @Test
    void onlyReplicaOnALostNodeIsDroppedOnlyWithConsent() throws Exception {
        try (var cluster = TestCluster.embedded(directory, 4);
                Admin admin = Admin.create(config(cluster))) {
            createTopics(cluster, admin, List.of(1, 3));
            cluster.awaitBalanced();
            cluster.stop(4);
            awaitHealthReport(cluster, "groups-offline", "under-replicated");
            assertNeedsConsent(cluster, "remove n4 --yes");
            assertNeedsConsent(cluster, "replace n4 --yes");

            cluster.cli("remove n4 --yes --lose-data");
            awaitHealthReport(cluster, "data-lost", "topic factor-1");
            admin.deleteTopics(List.of("factor-1")).all().get();
            awaitHealthReport(cluster, "HEALTHY");
            assertComplete(admin, List.of(3));
        }
    }

    private static Map<String, Object> config(TestCluster<?> cluster) {
        return Map.of("bootstrap.servers", "127.0.0.1:" + cluster.node(1).kafkaPort());
    }

    /// Writes one record to each partition.
    private static void createTopics(TestCluster<?> cluster, Admin admin, List<Integer> factors)
            throws Exception {
        cluster.awaitStatus(
                "replicas on every node", status -> !perNode(status, "queueVotes").contains(0L));
        try (var producer =
                new KafkaProducer<>(
                        config(cluster), new StringSerializer(), new StringSerializer())) {
            for (int factor : factors) {
                admin.createTopics(
                                List.of(
                                        new NewTopic(
                                                "factor-" + factor, PARTITIONS, (short) factor)))
                        .all()
                        .get();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(
                                    new ProducerRecord<>(
                                            "factor-" + factor, partition, "key", "value"))
                            .get();
                }
            }
        }
    }

    private static void assertComplete(Admin admin, List<Integer> factors) throws Exception {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int factor : factors) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                ends.put(new TopicPartition("factor-" + factor, partition), OffsetSpec.latest());
            }
        }
        assertThat(admin.listOffsets(ends).all().get().values())
                .hasSize(ends.size())
                .allMatch(end -> end.offset() == 1);
    }

    private static void assertNeedsConsent(TestCluster<?> cluster, String command) {
        CliRunner.Result result = cluster.tryCli(command);
        assertThat(result.err()).contains("--lose-data");
        assertThat(result.out()).contains("topic factor-1").doesNotContain("factor-3");
    }

    private static String health(TestCluster<?> cluster) throws Exception {
        return TestHttp.get(cluster.node(1).httpUrl() + "/api/v1/overview").body();
    }

    private static void awaitHealthReport(TestCluster<?> cluster, String... texts) {
        Conditions.await(
                List.of(texts).toString(),
                Workload.DEADLINE,
                () -> Stream.of(texts).allMatch(health(cluster)::contains));
    }
}
