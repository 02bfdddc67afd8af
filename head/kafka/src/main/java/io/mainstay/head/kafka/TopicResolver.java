package io.mainstay.head.kafka;

import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.coordinator.TransactionCoordinator;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.UUID;

/// Resolves the topics in requests. Newer versions identify them by id, older ones by name.
record TopicResolver(TopicStore logs) {

    /// @param version the request's API version
    /// @param firstVersionWithIds the first version that uses topic ids
    @Nullable TopicView find(short version, int firstVersionWithIds, String name, Uuid id) {
        return version >= firstVersionWithIds
                ? logs.topics()
                        .topic(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()))
                : logs.topics().topic(name);
    }

    /// Whether a topic is internal. Clients can neither write to it nor delete it.
    static boolean isInternal(String name) {
        return name.equals(ConsumerGroupCoordinator.TOPIC)
                || name.equals(TransactionCoordinator.TOPIC);
    }

    /// Returns the error for a topic that was not found.
    static Errors notFoundError(short version, int firstVersionWithIds) {
        return version >= firstVersionWithIds
                ? Errors.UNKNOWN_TOPIC_ID
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    static Uuid id(TopicView topic) {
        return new Uuid(topic.id().getMostSignificantBits(), topic.id().getLeastSignificantBits());
    }

    /// Compares the client's leader epoch with the current one.
    ///
    /// @param clientEpoch -1 if the client sent none
    static Errors epochError(int clientEpoch, int leaderEpoch) {
        if (clientEpoch == -1 || clientEpoch == leaderEpoch) {
            return Errors.NONE;
        }
        return clientEpoch < leaderEpoch ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
    }
}
