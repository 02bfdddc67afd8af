package io.mainstay.head.kafka;

import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;

import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Describes a node with the keys of a Kafka broker. All are read-only.
record BrokerConfigs(KafkaConfig config, TopicStore logs, BrokerAddresses brokers) {

    private static final int INTERNAL_TOPIC_FACTOR = 3;

    private record Entry(String key, ConfigType type, Object value) {}

    /// A broker key that holds the default of a topic key.
    private record TopicDefault(String key, ConfigType type, TopicSetting setting) {}

    private static final List<TopicDefault> TOPIC_DEFAULTS =
            List.of(
                    new TopicDefault(
                            "compression.type", ConfigType.STRING, TopicSetting.COMPRESSION_TYPE),
                    new TopicDefault(
                            "log.cleanup.policy", ConfigType.LIST, TopicSetting.CLEANUP_POLICY),
                    new TopicDefault(
                            "log.cleaner.delete.retention.ms",
                            ConfigType.LONG,
                            TopicSetting.DELETE_RETENTION_MS),
                    new TopicDefault(
                            "log.message.timestamp.type",
                            ConfigType.STRING,
                            TopicSetting.MESSAGE_TIMESTAMP_TYPE),
                    new TopicDefault(
                            "log.retention.bytes", ConfigType.LONG, TopicSetting.RETENTION_BYTES),
                    new TopicDefault(
                            "log.retention.ms", ConfigType.LONG, TopicSetting.RETENTION_MS),
                    new TopicDefault(
                            "log.segment.bytes", ConfigType.INT, TopicSetting.SEGMENT_BYTES),
                    new TopicDefault(
                            "message.max.bytes", ConfigType.INT, TopicSetting.MAX_MESSAGE_BYTES),
                    new TopicDefault(
                            "min.insync.replicas",
                            ConfigType.INT,
                            TopicSetting.MIN_INSYNC_REPLICAS));

    /// Kafka's defaults that hold for every node.
    private static final List<Entry> FIXED =
            List.of(
                    new Entry("delete.topic.enable", ConfigType.BOOLEAN, true),
                    new Entry("group.max.session.timeout.ms", ConfigType.INT, 1_800_000),
                    new Entry("group.min.session.timeout.ms", ConfigType.INT, 6_000),
                    new Entry("log.retention.hours", ConfigType.INT, 168),
                    new Entry("offset.metadata.max.bytes", ConfigType.INT, 4_096),
                    new Entry("offsets.retention.minutes", ConfigType.INT, 10_080),
                    new Entry("process.roles", ConfigType.LIST, "broker,controller"),
                    new Entry("unclean.leader.election.enable", ConfigType.BOOLEAN, false));

    static boolean isBroker(byte type) {
        return type == ConfigResource.Type.BROKER.id();
    }

    /// Fills in the result. The empty name stands for cluster-wide overrides, which do not exist.
    void describe(KafkaCall call, DescribeConfigsResource resource, DescribeConfigsResult result) {
        String name = resource.resourceName();
        if (name.isEmpty()) {
            return;
        }
        if (!name.equals(Integer.toString(logs.nodeId()))) {
            result.setErrorCode(Errors.INVALID_REQUEST.code())
                    .setErrorMessage("This is broker %d, not '%s'".formatted(logs.nodeId(), name));
            return;
        }
        boolean synonyms = call.data(DescribeConfigsRequestData.class).includeSynonyms();
        List<String> keys = resource.configurationKeys();
        for (Entry entry : entries(call)) {
            if (keys == null || keys.isEmpty() || keys.contains(entry.key())) {
                result.configs().add(describe(entry, synonyms));
            }
        }
    }

    private static DescribeConfigsResourceResult describe(Entry entry, boolean synonyms) {
        String value = entry.value().toString();
        byte source = ConfigSource.STATIC_BROKER_CONFIG.id();
        DescribeConfigsSynonym itself =
                new DescribeConfigsSynonym().setName(entry.key()).setValue(value).setSource(source);
        return new DescribeConfigsResourceResult()
                .setName(entry.key())
                .setValue(value)
                .setReadOnly(true)
                .setConfigSource(source)
                .setConfigType(entry.type().id())
                .setDocumentation(null)
                .setSynonyms(synonyms ? List.of(itself) : List.of());
    }

    private List<Entry> entries(KafkaCall call) {
        int nodes = logs.replication().nodes().size();
        int replicas = Math.min(INTERNAL_TOPIC_FACTOR, nodes);
        int defaultFactor = Math.min(logs.replication().effectiveFactor(0), nodes);
        List<Entry> all = new ArrayList<>(FIXED);
        TOPIC_DEFAULTS.forEach(
                one ->
                        all.add(
                                new Entry(
                                        one.key(),
                                        one.type(),
                                        logs.defaults().valueOf(one.setting()))));
        all.add(
                new Entry(
                        "auto.create.topics.enable",
                        ConfigType.BOOLEAN,
                        config.autoCreateTopics()));
        all.add(new Entry("broker.id", ConfigType.INT, logs.nodeId()));
        all.add(new Entry("node.id", ConfigType.INT, logs.nodeId()));
        all.add(new Entry("default.replication.factor", ConfigType.INT, defaultFactor));
        all.add(new Entry("offsets.topic.replication.factor", ConfigType.SHORT, replicas));
        all.add(new Entry("transaction.state.log.replication.factor", ConfigType.SHORT, replicas));

        all.add(new Entry("max.connections", ConfigType.INT, config.maxConnections()));
        all.add(
                new Entry(
                        "transaction.max.timeout.ms",
                        ConfigType.INT,
                        config.transactionMaxTimeoutMs()));
        all.add(new Entry("num.partitions", ConfigType.INT, config.defaultPartitions()));
        all.add(
                new Entry(
                        "replica.lag.time.max.ms", ConfigType.LONG, ReplicationStatus.MAX_LAG_MS));
        all.add(new Entry("socket.request.max.bytes", ConfigType.INT, config.maxRequestBytes()));
        AdvertisedAddress address = brokers.addressOf(logs.nodeId(), call);
        if (address != null) {
            String listener = call.context().listenerName();
            String listenerUrl = "%s://%s:%d".formatted(listener, address.host(), address.port());
            all.add(new Entry("advertised.listeners", ConfigType.LIST, listenerUrl));
        }
        all.sort(Comparator.comparing(Entry::key));
        return all;
    }
}
