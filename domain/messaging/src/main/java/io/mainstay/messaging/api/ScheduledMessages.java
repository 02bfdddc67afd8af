package io.mainstay.messaging.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Lists and deletes the messages that wait in a delayed exchange, such as that of
/// [ScheduledDelivery]. Thread-safe; callbacks run on any thread.
public interface ScheduledMessages {
    /// Identifies a message within its exchange, and gives the order of delivery.
    record Id(long dueMs, long address) {
        public static final Id FIRST = new Id(Long.MIN_VALUE, 0);
    }

    /// @param messageId the publisher's
    record Envelope(String exchange, String routingKey, @Nullable String messageId) {}

    /// @param envelope null if the message cannot be read
    @Encoded
    record Summary(Id id, @Nullable Envelope envelope, PayloadPreview payload) {}

    /// The numbers are sent to other nodes.
    enum Deletion implements NumberedEnum {
        DELETED(1),
        NOT_FOUND(2),
        /// The message is being delivered or deleted.
        IN_FLIGHT(3);
        private final int number;

        Deletion(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// @param exchange the exchange's [ExchangeView#delayQueue]
    /// @param from the lowest id
    void list(QueueView exchange, Id from, int limit, Consumer<Result<List<Summary>>> done);

    /// Reads a message with its whole payload, up to 16 MiB. A rejection is `NOT_FOUND` if it is no longer scheduled.
    void read(QueueView exchange, Id id, Consumer<Result<Summary>> done);

    void delete(QueueView exchange, Id id, Consumer<Result<Deletion>> done);
}
