package io.mainstay.it.kafka.differential;

import static io.mainstay.it.kafka.differential.KafkaMessage.NULL;
import static io.mainstay.it.kafka.differential.KafkaMessage.of;
import static io.mainstay.it.kafka.differential.RequestEpisode.ANY;
import static io.mainstay.it.kafka.differential.RequestEpisode.TIMEOUT_MS;

import io.mainstay.it.kafka.differential.RequestEpisode.Topic;

import org.apache.kafka.common.protocol.ApiKeys;

import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Creates, describes, configures and deletes topics, and describes the cluster.
final class TopicWorkload {

    static final KafkaMessage SOFTWARE =
            of(
                    "client_software_name",
                    "differential",
                    "client_software_version",
                    "1.0",
                    "node_id",
                    -1);

    private static final int TOPIC = 2;
    private static final int BROKER = 4;
    private static final int GROUP = 32;

    private final RequestEpisode e;
    private final Topic topic;

    TopicWorkload(RequestEpisode episode) {
        this.e = episode;
        this.topic = e.createTopic("t", 1 + e.random.nextInt(3), List.of());
    }

    void run() {
        for (int i = 0; i < 30; i++) {
            e.<Runnable>pick(
                            this::create,
                            this::delete,
                            this::grow,
                            this::metadata,
                            this::metadata,
                            this::partitions,
                            this::describeConfigs,
                            this::describeConfigs,
                            this::alterConfigs,
                            this::alterIncrementally,
                            this::alterIncrementally,
                            this::cluster,
                            this::placement)
                    .run();
        }
    }

    private String name() {
        return e.oneIn(12)
                ? e.pick("..", e.name("a b"), e.name("x".repeat(250)))
                : e.pick(topic.name(), topic.name(), e.name("u"), e.name("v"));
    }

    /// One or two entries, which may name the same thing.
    private List<KafkaMessage> some(Supplier<KafkaMessage> entry) {
        return e.oneIn(4) ? List.of(entry.get(), entry.get()) : List.of(entry.get());
    }

    private KafkaMessage topicSetting() {
        String[] setting =
                e.pick(
                                "cleanup.policy=compact",
                                "cleanup.policy=delete",
                                "cleanup.policy=compact,delete",
                                "cleanup.policy=shred",
                                "retention.ms=86400000",
                                "retention.ms=-1",
                                "retention.ms=-2",
                                "retention.bytes=1000000",
                                "max.message.bytes=2000",
                                "max.message.bytes=-1",
                                "compression.type=zstd",
                                "compression.type=zip",
                                "min.insync.replicas=1",
                                "min.insync.replicas=0",
                                "message.timestamp.type=LogAppendTime",
                                "min.cleanable.dirty.ratio=0.25",
                                "segment.bytes=2000000",
                                "preallocate=TRUE",
                                "delete.retention.ms=soon",
                                "no.such.key=1")
                        .split("=", 2);
        return of("name", setting[0], "value", e.oneIn(25) ? NULL : setting[1]);
    }

    private KafkaMessage groupSetting() {
        String[] setting =
                e.pick(
                                "share.auto.offset.reset=earliest",
                                "share.auto.offset.reset=never",
                                "share.isolation.level=read_committed",
                                "share.record.lock.duration.ms=20000",
                                "share.record.lock.duration.ms=1",
                                "consumer.session.timeout.ms=50000",
                                "consumer.heartbeat.interval.ms=1",
                                "share.delivery.count.limit=3",
                                "no.such.key=1")
                        .split("=", 2);
        return of("name", setting[0], "value", setting[1]);
    }

    private void create() {
        e.fuzz(
                ApiKeys.CREATE_TOPICS,
                of(
                        "topics",
                        some(this::creatable),
                        "timeout_ms",
                        TIMEOUT_MS,
                        "validate_only",
                        e.oneIn(4)));
    }

    private KafkaMessage creatable() {
        KafkaMessage creatable =
                of("name", name(), "configs", e.oneIn(2) ? List.of() : List.of(topicSetting()));
        if (e.oneIn(4)) {
            KafkaMessage assignment =
                    of(
                            "partition_index",
                            0,
                            "broker_ids",
                            e.pick(List.of(1), List.of(1), List.of(1, 1)));
            return creatable.with(
                    "num_partitions",
                    -1,
                    "replication_factor",
                    -1,
                    "assignments",
                    List.of(assignment));
        }
        return creatable.with(
                "num_partitions",
                e.pick(-1, 1, 2, 3, 0),
                "replication_factor",
                e.pick(-1, 1, 1, 1, 2));
    }

    private void delete() {
        List<KafkaMessage> named = some(() -> of("name", e.name(e.pick("u", "v"))));
        e.fuzz(
                ApiKeys.DELETE_TOPICS,
                of(
                        "topics",
                        e.oneIn(4) ? List.of(of("topic_id", topic.id())) : named,
                        "topic_names",
                        named.stream().map(one -> one.get("name")).toList(),
                        "timeout_ms",
                        TIMEOUT_MS));
    }

    private void grow() {
        Supplier<KafkaMessage> entry =
                () ->
                        of(
                                "name",
                                name(),
                                "count",
                                1 + e.random.nextInt(5),
                                "assignments",
                                e.oneIn(3) ? List.of(of("broker_ids", List.of(1))) : NULL);
        e.fuzz(
                ApiKeys.CREATE_PARTITIONS,
                of("topics", some(entry), "timeout_ms", TIMEOUT_MS, "validate_only", e.oneIn(4)));
    }

    private void metadata() {
        KafkaMessage request =
                of(
                        "allow_auto_topic_creation", e.oneIn(4),
                        "include_cluster_authorized_operations", e.oneIn(2),
                        "include_topic_authorized_operations", e.oneIn(2));
        if (e.oneIn(4)) {
            KafkaMessage byId = of("topic_id", topic.id(), "name", e.pick(NULL, ""));
            e.fuzz(ApiKeys.METADATA, 12, ANY, request.with("topics", List.of(byId)));
        } else {
            e.fuzz(
                    ApiKeys.METADATA,
                    request.with("topics", e.oneIn(5) ? NULL : some(() -> of("name", name()))));
        }
    }

    private void partitions() {
        Object cursor =
                e.oneIn(3)
                        ? of("topic_name", name(), "partition_index", e.pick(-1, 0, 1, 9))
                        : NULL;
        e.send(
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                0,
                ANY,
                of(
                        "topics", List.of(of("name", name()), of("name", name())),
                        "response_partition_limit", e.pick(0, 1, 2, 2000),
                        "cursor", cursor));
    }

    private void describeConfigs() {
        KafkaMessage resource =
                switch (e.random.nextInt(6)) {
                    case 0 -> of("resource_type", BROKER, "resource_name", e.pick("1", "1", "2"));
                    case 1 -> of("resource_type", GROUP, "resource_name", e.name("g"));
                    default -> of("resource_type", TOPIC, "resource_name", name());
                };
        Object keys =
                e.oneIn(3)
                        ? List.of("retention.ms", "num.partitions", "share.isolation.level")
                        : NULL;
        e.fuzz(
                ApiKeys.DESCRIBE_CONFIGS,
                of(
                        "resources", List.of(resource.with("configuration_keys", keys)),
                        "include_synonyms", e.oneIn(2),
                        "include_documentation", e.oneIn(4)));
    }

    private KafkaMessage alterable(UnaryOperator<KafkaMessage> complete) {
        return e.oneIn(4)
                ? of(
                        "resource_type",
                        GROUP,
                        "resource_name",
                        e.name("g"),
                        "configs",
                        some(() -> complete.apply(groupSetting())))
                : of(
                        "resource_type",
                        TOPIC,
                        "resource_name",
                        name(),
                        "configs",
                        some(() -> complete.apply(topicSetting())));
    }

    /// Kafka 4.4 does not respond to an AlterConfigs request that names a resource twice.
    private List<KafkaMessage> alterables(UnaryOperator<KafkaMessage> complete) {
        List<KafkaMessage> all = some(() -> alterable(complete));
        return all.getFirst().get("resource_name").equals(all.getLast().get("resource_name"))
                ? all.subList(0, 1)
                : all;
    }

    private void alterConfigs() {
        e.fuzz(
                ApiKeys.ALTER_CONFIGS,
                of("resources", alterables(one -> one), "validate_only", e.oneIn(4)));
    }

    private void alterIncrementally() {
        UnaryOperator<KafkaMessage> operation =
                one -> one.with("config_operation", e.pick(0, 0, 0, 1, 2, 3));
        e.fuzz(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                of("resources", alterables(operation), "validate_only", e.oneIn(4)));
    }

    private void cluster() {
        e.fuzz(ApiKeys.API_VERSIONS, SOFTWARE);
        Object cluster =
                e.send(ApiKeys.DESCRIBE_CLUSTER, 0, ANY, of("endpoint_type", 1)).get("cluster_id");
        e.fuzz(
                ApiKeys.API_VERSIONS,
                SOFTWARE.with("cluster_id", cluster, "node_id", e.pick(1, 1, 2)));
        e.fuzz(
                ApiKeys.DESCRIBE_CLUSTER,
                of("include_cluster_authorized_operations", e.oneIn(2), "endpoint_type", 1));
        KafkaMessage quorum =
                of(
                        "topic_name",
                        "__cluster_metadata",
                        "partitions",
                        List.of(of("partition_index", 0)));
        e.fuzz(ApiKeys.DESCRIBE_QUORUM, of("topics", List.of(quorum)));
    }

    private void placement() {
        List<KafkaMessage> partitions =
                List.of(topic.with("partitions", List.of(0), "partition_indexes", List.of(0)));
        e.fuzz(ApiKeys.DESCRIBE_LOG_DIRS, of("topics", e.oneIn(3) ? NULL : partitions));
        e.fuzz(
                ApiKeys.ELECT_LEADERS,
                of(
                        "election_type",
                        e.pick(0, 1),
                        "topic_partitions",
                        partitions,
                        "timeout_ms",
                        TIMEOUT_MS));
        e.fuzz(
                ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                of("timeout_ms", TIMEOUT_MS, "topics", e.oneIn(3) ? NULL : partitions));
        KafkaMessage move =
                of(
                        "partition_index",
                        0,
                        "replicas",
                        e.pick(NULL, List.of(1), List.of(1, 1), List.of(2)));
        e.fuzz(
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                of(
                        "timeout_ms",
                        TIMEOUT_MS,
                        "allow_replication_factor_change",
                        true,
                        "topics",
                        List.of(topic.with("partitions", List.of(move)))));
    }
}
