package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

/// The effective settings of a queue. `NONE` (-1) means no limit.
///
/// @param messageTtlMs the time after which an unconsumed message expires
/// @param expiresMs the time after which an unused queue is deleted
/// @param maxLength the maximum number of ready messages
/// @param maxBytes the maximum total body size of the ready messages
/// @param deadLetterExchange receives rejected, expired and overflowing messages; `null` if none
/// @param deadLetterRoutingKey `null` to keep the message's own routing keys
/// @param maxPriority 0 for no priorities; higher message priorities are capped at this value
/// @param deliveryLimit the number of deliveries that may fail before the message is dead-lettered
/// @param maxAgeMs the retention time of a stream
/// @param consumerTimeoutMs the time within which a consumer must settle a delivery or lose it; 0
///     for no timeout, negative for the node's default
public record QueueSettings(
        long messageTtlMs,
        long expiresMs,
        long maxLength,
        long maxBytes,
        Overflow overflow,
        @Nullable String deadLetterExchange,
        @Nullable String deadLetterRoutingKey,
        int maxPriority,
        boolean singleActiveConsumer,
        long deliveryLimit,
        long maxAgeMs,
        long consumerTimeoutMs) {

    public static final long NONE = -1;

    public static final QueueSettings DEFAULT =
            new QueueSettings(
                    NONE,
                    NONE,
                    NONE,
                    NONE,
                    Overflow.DROP_HEAD,
                    null,
                    null,
                    0,
                    false,
                    NONE,
                    NONE,
                    NONE);

    /// The behaviour when a message would exceed `maxLength` or `maxBytes`.
    public enum Overflow {
        /// Drops the oldest ready messages.
        DROP_HEAD,
        /// Rejects the new message; its publisher gets a nack.
        REJECT_PUBLISH,
        /// Rejects the new message and dead-letters it.
        REJECT_PUBLISH_DLX
    }
}
