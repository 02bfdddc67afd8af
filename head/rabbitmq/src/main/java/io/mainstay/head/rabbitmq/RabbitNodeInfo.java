package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.NodeStatus.PeerAlarm;
import io.mainstay.head.base.ProcessStats;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The node state that the management API reports in addition to messaging stats.
///
/// @param startedMs the start time, as Unix time
/// @param memoryUsedBytes heap and buffer memory in use, excluding garbage
/// @param memoryLimitBytes the memory usage above which publishers are blocked
/// @param diskFreeBytes the free space on the data directory's disk
/// @param diskLimitBytes the free space below which publishers are blocked
/// @param ready whether every raft group has a leader and the journal accepts writes
/// @param listeners all served ports
/// @param maxClients the maximum number of AMQP connections
/// @param certificate the server certificate, or `null` without TLS
/// @param peerAlarms the alarms of the other cluster nodes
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

    /// @param file the path of the certificate file
    /// @param expiresMs the expiry time, as Unix time
    public record Certificate(String file, long expiresMs) {}

    /// @param protocol as RabbitMQ names it: `amqp`, `amqp/ssl`, `http`, `http/prometheus`
    public record Listener(String protocol, String host, int port, boolean tls) {}
}
