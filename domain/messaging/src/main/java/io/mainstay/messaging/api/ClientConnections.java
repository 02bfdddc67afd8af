package io.mainstay.messaging.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Lists the client connections of this node and of other nodes, for management and monitoring.
/// Connections to a deleted virtual host are closed. Thread-safe.
public interface ClientConnections {

    void onOpened(ClientConnection connection);

    void onClosed(ClientConnection connection);

    /// Returns the connection with this id, or `null` if there is none.
    @Nullable ClientConnection connection(String id);

    /// Returns this node's connections, in the order in which they were opened.
    Collection<ClientConnection> connections();

    /// Returns the connections of all nodes: the local ones first, then those that the other nodes
    /// reported. A node that does not respond within two seconds is missing. Completes on any
    /// thread, and immediately on a single node.
    default CompletableFuture<Listing> clusterConnections() {
        return CompletableFuture.completedFuture(
                new Listing(List.copyOf(connections()), List.of(), true));
    }

    /// @param missingNodes the names of the nodes whose connections are absent or incomplete
    /// @param hasAllReachable whether only nodes that are down are missing
    record Listing(
            List<ClientConnection> connections,
            List<String> missingNodes,
            boolean hasAllReachable) {

        /// Returns the reasons why the listing is incomplete.
        public List<String> warnings() {
            return missingNodes.stream()
                    .map(
                            "Messaging connections of %s are missing: the node did not respond."
                                    ::formatted)
                    .toList();
        }
    }

    /// A client connection. Thread-safe; the values that it returns may be slightly stale.
    interface ClientConnection {

        /// Unique for the lifetime of the cluster. Identifies the owner of exclusive queues.
        String id();

        /// The name of the node that the client is connected to; empty for this node.
        default String node() {
            return "";
        }

        ConnectionInfo info();

        List<ChannelInfo> channels();

        /// Closes the connection with the protocol's "closed by an operator" error and `reason`.
        /// Returns immediately, never throws, and may be called from any thread.
        void close(String reason);

        /// Stops the consumers that the user may no longer run. Called after a change of users or
        /// permissions. Returns immediately, never throws, and may be called from any thread.
        default void recheckPermissions() {}

        /// Closes one channel with the protocol's "closed by an operator" error and `reason`. Does
        /// nothing if the channel is not open.
        void closeChannel(int number, String reason);
    }

    /// @param name in RabbitMQ's format: `127.0.0.1:40000 -> 127.0.0.1:5672`
    /// @param state `running`, `flow` (publishing pauses until messages are stored or consumers
    ///     catch up), `blocked` (by a memory or disk alarm) or `closing`
    @Encoded
    record ConnectionInfo(
            String name,
            String user,
            String vhost,
            String protocol,
            String authMechanism,
            boolean tls,
            String peerHost,
            int peerPort,
            String host,
            int port,
            int channelMax,
            long frameMax,
            int heartbeatSeconds,
            long connectedAtMs,
            String state,
            FieldTable clientProperties,
            long bytesIn,
            long bytesOut) {

        /// Returns the name that the client gave its connection, or else that of its library; empty if neither is known.
        public String clientName() {
            for (String property : List.of("connection_name", "product")) {
                if (clientProperties.get(property) instanceof String text && !text.isEmpty()) {
                    return text;
                }
            }
            return "";
        }
    }

    /// @param name the connection's name followed by ` (number)`
    record ChannelInfo(
            String name,
            int number,
            String state,
            boolean confirm,
            boolean transactional,
            int prefetch,
            int globalPrefetch,
            long unacked,
            long unconfirmed,
            long published,
            long delivered,
            long acked,
            List<ConsumerInfo> consumers) {}

    /// @param active false while another consumer is the queue's single active consumer
    /// @param nextOffset the next offset to deliver to a stream consumer; -1 for other consumers
    @Encoded
    record ConsumerInfo(
            String tag,
            String queue,
            boolean autoAck,
            boolean exclusive,
            int prefetch,
            boolean active,
            long nextOffset,
            FieldTable arguments) {

        /// Returns the number of messages in the stream that were not yet delivered to this
        /// consumer.
        ///
        /// @param stream the stats of the stream that it consumes
        public long lag(QueueStats stream) {
            // Messages that retention has already removed do not count as lag.
            return Math.clamp(stream.end() - nextOffset, 0, stream.ready());
        }
    }
}
