package io.mainstay.head.kafka;

import java.util.List;

/// The configuration of this node's Kafka protocol server.
///
/// @param clusterId the cluster id reported to clients
/// @param autoCreateTopics whether a metadata request for a missing topic creates it
/// @param defaultPartitions the partition count of a topic that is created without one
/// @param maxRequestBytes a larger request closes its connection
/// @param transactionMaxTimeoutMs the longest transaction timeout that a producer may request
record KafkaConfig(
        String clusterId,
        List<KafkaListenerConfig> listeners,
        boolean autoCreateTopics,
        int defaultPartitions,
        int maxConnections,
        int maxRequestBytes,
        int transactionMaxTimeoutMs) {

    /// Returns the listener on which a request arrived.
    KafkaListenerConfig listenerOf(KafkaCall call) {
        String name = call.context().listenerName();
        return listeners.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
    }
}
