package io.mainstay.head.kafka;

import io.mainstay.topics.api.TopicStore;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;

import java.util.Set;
import java.util.UUID;

/// Delays a request until this node has every topic change that another node has acknowledged, so
/// that a client never finds its new topic unknown. Without a quorum of `meta`, the request is
/// served from the last known topics.
record TopicMetadataBarrier(TopicStore logs) {
    /// The requests for which clients do not retry an unknown topic.
    private static final Set<ApiKeys> KEYS =
            Set.of(
                    ApiKeys.METADATA,
                    ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                    ApiKeys.DESCRIBE_CONFIGS,
                    ApiKeys.CREATE_PARTITIONS,
                    ApiKeys.ELECT_LEADERS,
                    ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                    ApiKeys.LIST_PARTITION_REASSIGNMENTS);

    /// Whether the request must [wait][#await].
    boolean delays(KafkaCall call) {
        return KEYS.contains(call.context().header.apiKey())
                && logs.replication().nodes().size() > 1
                && !isRoutineRefresh(call);
    }

    /// @param next must also check the ACLs, or a new topic could be served without its ACLs
    void await(KafkaCall call, Runnable next) {
        var _ =
                logs.awaitCurrentTopics()
                        .thenRunAsync(() -> KafkaRequestDispatcher.run(call, next), call.loop());
    }

    /// Producers and consumers must find new leaders even while `meta` has none.
    private boolean isRoutineRefresh(KafkaCall call) {
        return call.request().data() instanceof MetadataRequestData request
                && (request.topics() == null || request.topics().stream().allMatch(this::isKnown));
    }

    private boolean isKnown(MetadataRequestTopic topic) {
        Uuid id = topic.topicId();
        return (topic.name() != null && logs.topics().topic(topic.name()) != null)
                || logs.topics()
                                .topic(
                                        new UUID(
                                                id.getMostSignificantBits(),
                                                id.getLeastSignificantBits()))
                        != null;
    }
}
