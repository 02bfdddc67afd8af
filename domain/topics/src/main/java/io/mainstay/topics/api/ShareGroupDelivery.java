package io.mainstay.topics.api;

import io.mainstay.common.NumberedEnum;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Delivers records to share group members and processes their acknowledgements, for the partitions
/// that this node leads. Thread-safe; nothing blocks.
public interface ShareGroupDelivery {

    /// Returns the acquisition lock duration: the milliseconds that a member holds a record before
    /// it is redelivered.
    int lockMs(String group);

    /// Whether a group receives transactional records only after they are committed.
    boolean isReadCommitted(String group);

    /// Returns the offset to read from to find the next records for a member.
    ///
    /// @return -1 if no record is available now, or another node leads the partition
    long nextFetchOffset(String group, TopicView topic, int partition);

    /// Acquires for a member the available records among those that were read at offset `from`.
    ///
    /// @param found read with the group's isolation level, see [#isReadCommitted]
    List<AcquiredRange> acquire(
            String group,
            TopicView topic,
            int partition,
            String member,
            long from,
            ReadOutcome.Found found,
            int maxRecords);

    /// @param last inclusive
    /// @param deliveryCount including this delivery
    record AcquiredRange(long first, long last, int deliveryCount) {}

    /// Acknowledges records that the member has acquired: all of them, or none.
    CompletableFuture<AckResult> acknowledge(
            String group, TopicView topic, int partition, String member, List<AckBatch> acks);

    /// @param types one type for the whole range, or one per record
    record AckBatch(long first, long last, List<AckType> types) {}

    enum AckType implements NumberedEnum {
        /// There is no record with that offset.
        GAP(0),
        ACCEPT(1),
        /// Makes the record available for redelivery.
        RELEASE(2),
        REJECT(3),
        /// Extends the acquisition lock.
        RENEW(4);

        private final int number;

        AckType(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }

        /// Returns `null` for an unknown number.
        public static @Nullable AckType of(int number) {
            return NumberedEnum.find(AckType.class, number);
        }
    }

    enum AckResult {
        /// The acknowledgement is in the raft log and survives any crash.
        DONE,
        /// The member does not hold all of these records, or no longer does.
        NOT_ACQUIRED,
        /// Another node leads the partition, or is about to. The records will be redelivered.
        LEADER_CHANGED
    }

    /// Immediately releases all records that a member has acquired.
    void release(String group, String member);

    /// Calls `onAvailable` when acquired records of a partition may have become available again,
    /// until the returned handle is closed.
    AutoCloseable watch(List<Long> partitions, Runnable onAvailable);
}
