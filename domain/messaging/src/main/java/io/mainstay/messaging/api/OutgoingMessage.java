package io.mainstay.messaging.api;

import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.ingress.HandoffMessage;
import io.mainstay.messaging.queue.ingress.ParkableMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A message to publish, before it is encoded for storage.
public interface OutgoingMessage {

    /// The max size of the publish commands of a [run][#isInRun].
    int MAX_RUN_BYTES = 900 << 10;

    String exchange();

    String routingKey();

    /// AMQP's property flags and values, encoded as in a content header but without class id,
    /// weight and body size.
    ByteBuffer properties();

    int bodyBytes();

    /// Writes the whole body.
    void copyBody(ByteBuffer target);

    /// The per-message TTL, or -1 for none.
    long ttlMs();

    /// 0 to 255.
    int priority();

    boolean persistent();

    /// The delay at a delayed exchange, from the `x-delay` header; 0 for no delay.
    long delayMs();

    /// The deduplication id, if the publisher numbers its messages. A queue accepts each id only
    /// once.
    @Nullable PublishId publishId();

    /// The deduplication id of a message that the broker moves. It excludes a [#publishId].
    default @Nullable HandoffId handoffId() {
        return null;
    }

    /// Whether a full queue keeps the message until it has space. A [#handoffId] implies that.
    default boolean parksIfFull() {
        return false;
    }

    /// Whether the message belongs to a run: those that a session publishes to one raft group until
    /// its next flush. A run is one log entry, so no message of it fails while a later one is stored.
    /// The publisher keeps a run of several messages within [#MAX_RUN_BYTES]. Queues never
    /// forget its [#publishId], so only the broker itself may publish runs.
    default boolean isInRun() {
        return false;
    }

    /// Whether a full queue drops this handoff instead of parking it.
    default boolean dropsIfFull() {
        return false;
    }

    /// Returns this message with [#parksIfFull] set.
    default OutgoingMessage parkable() {
        return new ParkableMessage(this);
    }

    /// Returns this message with a [#handoffId], which the caller must have logged.
    default OutgoingMessage asHandoff(HandoffId id) {
        return new HandoffMessage(this, id);
    }
}
