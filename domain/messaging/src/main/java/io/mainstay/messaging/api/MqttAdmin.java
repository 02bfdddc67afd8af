package io.mainstay.messaging.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;

import java.util.List;
import java.util.function.Consumer;

/// Lists and deletes the MQTT sessions and retained messages of the cluster. Thread-safe; callbacks
/// run on any thread.
public interface MqttAdmin {
    int MAX_LISTED_FILTERS = 20;

    /// Selects up to `limit` client ids or topics, in order.
    ///
    /// @param from the lowest name, or empty
    record NameRange(String prefix, String from, int limit) {}

    /// @param disconnectedMs Unix time; meaningless while it is connected
    /// @param expiryMs the time that it is kept without a connection
    /// @param filters those of the first [#MAX_LISTED_FILTERS] subscriptions
    /// @param queue the name of its queue, which exists only after a subscription with QoS 1 or 2
    /// @param staged the unacknowledged deliveries that have left the queue
    @Encoded
    record SessionSummary(
            String clientId,
            String user,
            boolean isConnected,
            long disconnectedMs,
            long expiryMs,
            int subscriptions,
            List<String> filters,
            String queue,
            int staged) {}

    /// @param expiresMs Unix time, or [Long#MAX_VALUE]
    @Encoded
    record RetainedSummary(String topic, int qos, long expiresMs, PayloadPreview payload) {}

    void listSessions(
            VhostView vhost, NameRange range, Consumer<Result<List<SessionSummary>>> done);

    void listRetained(
            VhostView vhost, NameRange range, Consumer<Result<List<RetainedSummary>>> done);

    /// Reads a topic's retained message with its whole payload. A rejection is `NOT_FOUND` if it has none.
    void readRetained(VhostView vhost, String topic, Consumer<Result<RetainedSummary>> done);

    /// Closes the session's connection, publishes its will, and deletes its subscriptions and
    /// messages. Returns whether it existed.
    void deleteSession(VhostView vhost, String clientId, Consumer<Result<Boolean>> done);

    /// Returns whether the topic had a retained message. Subscribers are not notified.
    void deleteRetained(VhostView vhost, String topic, Consumer<Result<Boolean>> done);
}
