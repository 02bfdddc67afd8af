package io.mainstay.it.kafka.differential;

import static io.mainstay.it.kafka.differential.KafkaMessage.NULL;
import static io.mainstay.it.kafka.differential.KafkaMessage.of;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Asserts the responses that [KafkaDifferentialTest] observed from Kafka 4.4, without starting a
/// broker.
class KafkaErrorCodesTest {

    @TempDir static Path directory;
    private static TestNode node;
    private static KafkaWireConnection client;
    private static Object topicId;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start(directory);
        client = new KafkaWireConnection(node.kafkaPort(), false);
        topicId = client.send(ApiKeys.CREATE_TOPICS, 7, creation(topic("t"))).first("topic_id");
        Conditions.await(
                "the group coordinator",
                Duration.ofMinutes(1),
                () ->
                        client.send(ApiKeys.FIND_COORDINATOR, 3, of("key", "g")).isSuccess()
                                && client.send(ApiKeys.OFFSET_FETCH, 7, of("group_id", "g"))
                                        .isSuccess());
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        node.close();
    }

    private static KafkaMessage topic(String name) {
        return of("name", name, "num_partitions", 1, "replication_factor", 1);
    }

    private static KafkaMessage creation(KafkaMessage... topics) {
        return of("topics", List.of(topics));
    }

    private static void expect(ApiKeys api, int version, KafkaMessage request, Errors... errors) {
        KafkaMessage response = client.send(api, version, request);
        assertThat(response).isNotEqualTo(KafkaMessage.CLOSED);
        assertThat(response.errors()).as("%s %s", api.name, request).containsExactly(errors);
    }

    @Test
    void createTopicsListsOnlyKafkasSettings() {
        assertThat(client.send(ApiKeys.CREATE_TOPICS, 7, creation(topic("listed"))).all("name"))
                .contains("retention.ms")
                .doesNotContain("delayed.delivery.enable");
    }

    @Test
    void anEmptyPartitionHasAnEndOfItsEpoch() {
        Object epoch =
                client.send(ApiKeys.METADATA, 12, of("topics", List.of(of("name", "t"))))
                        .first("leader_epoch");
        KafkaMessage partition = of("current_leader_epoch", epoch, "leader_epoch", epoch);
        KafkaMessage response =
                client.send(
                        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                        4,
                        of("topics", List.of(of("topic", "t", "partitions", List.of(partition)))));
        assertThat(response.first("leader_epoch")).isEqualTo(epoch);
        assertThat(response.first("end_offset")).isEqualTo(0L);
    }

    @Test
    void aFetchChecksTheLeaderEpochBeforeTheOffset() {
        KafkaMessage partition =
                of("current_leader_epoch", 1000, "fetch_offset", 50, "last_fetched_epoch", -1);
        KafkaMessage topic = of("topic", "t", "partitions", List.of(partition));
        KafkaMessage request =
                of(
                        "replica_id",
                        -1,
                        "max_bytes",
                        1000,
                        "session_epoch",
                        -1,
                        "topics",
                        List.of(topic));
        expect(ApiKeys.FETCH, 12, request, Errors.UNKNOWN_LEADER_EPOCH);
    }

    @Test
    void malformedTopicChangesAreRejected() {
        expect(
                ApiKeys.CREATE_TOPICS,
                7,
                creation(topic("twice"), topic("twice")),
                Errors.INVALID_REQUEST);
        expect(
                ApiKeys.CREATE_TOPICS,
                7,
                creation(topic("__transaction_state")),
                Errors.INVALID_REQUEST);
        KafkaMessage noValue =
                topic("u").with("configs", List.of(of("name", "retention.ms", "value", NULL)));
        expect(ApiKeys.CREATE_TOPICS, 7, creation(noValue), Errors.INVALID_CONFIG);
        KafkaMessage growth =
                of("name", "t", "count", 3, "assignments", List.of(of("broker_ids", List.of(1))));
        expect(
                ApiKeys.CREATE_PARTITIONS,
                3,
                of("topics", List.of(growth)),
                Errors.INVALID_REPLICA_ASSIGNMENT);
        expect(
                ApiKeys.DELETE_TOPICS,
                6,
                of("topics", List.of(of("name", "t", "topic_id", topicId))),
                Errors.INVALID_REQUEST);
    }

    @Test
    void recordsOfACompactedTopicCannotBeDeleted() {
        KafkaMessage compacted =
                topic("compacted")
                        .with("configs", List.of(of("name", "cleanup.policy", "value", "compact")));
        expect(ApiKeys.CREATE_TOPICS, 7, creation(compacted));
        KafkaMessage all = of("name", "compacted", "partitions", List.of(of("offset", -1)));
        expect(ApiKeys.DELETE_RECORDS, 2, of("topics", List.of(all)), Errors.POLICY_VIOLATION);
    }

    @Test
    void aClientThatExpectsAnotherClusterIsSentBackToItsBootstrapServers() {
        KafkaMessage request = TopicWorkload.SOFTWARE.with("cluster_id", "another", "node_id", 1);
        expect(ApiKeys.API_VERSIONS, 5, request, Errors.REBOOTSTRAP_REQUIRED);
    }

    @Test
    void offsetsOfUnknownPartitionsCannotBeDeleted() {
        KafkaMessage offset =
                of(
                        "name",
                        "t",
                        "partitions",
                        List.of(of("committed_offset", 1, "committed_leader_epoch", -1)));
        expect(
                ApiKeys.OFFSET_COMMIT,
                8,
                of(
                        "group_id",
                        "g",
                        "generation_id_or_member_epoch",
                        -1,
                        "topics",
                        List.of(offset)));
        KafkaMessage unknown = of("name", "t", "partitions", List.of(of("partition_index", 5)));
        expect(
                ApiKeys.OFFSET_DELETE,
                0,
                of("group_id", "g", "topics", List.of(unknown)),
                Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void malformedShareRequestsAreRejected() {
        KafkaMessage member = of("group_id", "s", "member_id", "m");
        expect(ApiKeys.SHARE_FETCH, 1, member.with("group_id", NULL), Errors.INVALID_REQUEST);
        expect(ApiKeys.SHARE_ACKNOWLEDGE, 1, member, Errors.INVALID_SHARE_SESSION_EPOCH);
        expect(ApiKeys.SHARE_FETCH, 1, member);
        KafkaMessage backwards =
                of("first_offset", 3, "last_offset", 2, "acknowledge_types", List.of(1));
        KafkaMessage topic =
                of(
                        "topic_id",
                        topicId,
                        "partitions",
                        List.of(of("acknowledgement_batches", List.of(backwards))));
        expect(
                ApiKeys.SHARE_ACKNOWLEDGE,
                1,
                member.with("share_session_epoch", 1, "topics", List.of(topic)),
                Errors.INVALID_REQUEST);
    }

    @Test
    void everyResetOfAShareGroupTakesEffect() {
        KafkaMessage all = of("groups", List.of(of("group_id", "reset")));
        for (long offset : List.of(8L, 4L, 6L)) {
            KafkaMessage topic =
                    of("topic_name", "t", "partitions", List.of(of("start_offset", offset)));
            KafkaMessage reset = of("group_id", "reset", "topics", List.of(topic));
            Conditions.await(
                    "the reset",
                    Duration.ofMinutes(1),
                    () -> client.send(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, reset).isSuccess());
            assertThat(
                            client.send(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0, all)
                                    .all("start_offset"))
                    .containsExactly(offset);
        }
    }

    @Test
    void subtractingFromAGroupSettingDoesNotSetIt() {
        KafkaMessage subtract =
                of("name", "share.auto.offset.reset", "config_operation", 3, "value", "earliest");
        KafkaMessage group =
                of("resource_type", 32, "resource_name", "s", "configs", List.of(subtract));
        expect(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                1,
                of("resources", List.of(group)),
                Errors.INVALID_CONFIG);
    }

    @Test
    void aProducerEpochNeedsAProducerId() {
        KafkaMessage request = TransactionWorkload.init("x").with("producer_epoch", 3);
        expect(ApiKeys.INIT_PRODUCER_ID, 4, request, Errors.INVALID_REQUEST);
    }

    @Test
    void ambiguousQuotaAndCredentialRequestsAreRejected() {
        KafkaMessage rate = of("key", "producer_byte_rate", "value", 1e6);
        KafkaMessage user = of("entity_type", "user", "entity_name", "ann", "match", "ann");
        KafkaMessage twice = of("entity", List.of(user), "ops", List.of(rate, rate));
        expect(
                ApiKeys.ALTER_CLIENT_QUOTAS,
                1,
                of("entries", List.of(twice)),
                Errors.INVALID_REQUEST);
        expect(
                ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                1,
                of("components", List.of(user, user)),
                Errors.INVALID_REQUEST);
        KafkaMessage deletion = of("name", "ann", "mechanism", 1);
        expect(
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                0,
                of("deletions", List.of(deletion, deletion)),
                Errors.DUPLICATE_RESOURCE);
    }

    @Test
    void everyDeviationIsDocumented() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/protocols/kafka.md"));
        int start = page.indexOf("## Differences from Kafka");
        String section = page.substring(start, page.indexOf("\n## ", start));
        List<String> documented =
                Pattern.compile("(?m)^\\| `([a-z-]+)` \\|")
                        .matcher(section)
                        .results()
                        .map(row -> row.group(1))
                        .toList();
        assertThat(documented)
                .containsExactlyElementsOf(
                        Stream.of(KafkaDeviation.values()).map(KafkaDeviation::id).toList());
    }
}
