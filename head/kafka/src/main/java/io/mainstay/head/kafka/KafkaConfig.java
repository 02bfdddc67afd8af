package io.mainstay.head.kafka;

import java.util.List;

/// What the head is told.
///
/// @param clusterId its id, as clients see it
/// @param autoCreateTopics whether asking for a topic creates it
/// @param defaultPartitions of a topic that is created without saying how many
/// @param maxRequestBytes a larger request ends its connection
/// @param transactionMaxTimeoutMs the longest transaction timeout that a producer may ask for
record KafkaConfig(
        String clusterId,
        List<KafkaListenerConfig> listeners,
        boolean autoCreateTopics,
        int defaultPartitions,
        int maxConnections,
        int maxRequestBytes,
        int transactionMaxTimeoutMs) {

    /// The listener on which a request arrived.
    KafkaListenerConfig listenerOf(KafkaCall call) {
        String name = call.context().listenerName();
        return listeners.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
    }
}
