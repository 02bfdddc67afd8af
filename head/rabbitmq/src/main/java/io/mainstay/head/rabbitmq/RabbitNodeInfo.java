package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.NodeStatus.PeerAlarm;
import io.mainstay.head.base.ProcessStats;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// What the management API tells of the node beside messages.
///
/// @param startedMs Unix time
/// @param memoryUsedBytes what is needed of heap and buffers, garbage not among it
/// @param memoryLimitBytes above it publishers are blocked
/// @param diskFreeBytes where the data directory lies
/// @param diskLimitBytes below it publishers are blocked
/// @param ready whether every raft group has a leader and the journal takes writes
/// @param listeners every port that is served
/// @param maxClients connections of AMQP's clients that may be open
/// @param certificate what clients are shown; `null` without TLS
/// @param peerAlarms of the other nodes of the cluster
public record RabbitNodeInfo(
        long startedMs,
        long memoryUsedBytes,
        long memoryLimitBytes,
        boolean memoryAlarm,
        long diskFreeBytes,
        long diskLimitBytes,
        boolean diskAlarm,
        boolean ready,
        List<Listener> listeners,
        ProcessStats process,
        long maxClients,
        @Nullable Certificate certificate,
        List<PeerAlarm> peerAlarms) {

    public RabbitNodeInfo {
        listeners = List.copyOf(listeners);
    }

    /// @param file where it lies
    /// @param expiresMs when it expires, Unix time
    public record Certificate(String file, long expiresMs) {}

    /// @param protocol as RabbitMQ names it: `amqp`, `amqp/ssl`, `http`, `http/prometheus`
    public record Listener(String protocol, String host, int port, boolean tls) {}
}
