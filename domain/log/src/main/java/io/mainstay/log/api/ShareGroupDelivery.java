package io.mainstay.log.api;

import io.mainstay.common.NumberedEnum;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Records on their way to members of share groups, of partitions that this node leads. Thread-safe; nothing blocks.
public interface ShareGroupDelivery {

    /// How long a member has a record before another one gets it, in milliseconds.
    int lockMs(String group);

    /// Whether a group gets records of transactions only when these are committed.
    boolean isReadCommitted(String group);

    /// Where to read what a member may be given next.
    ///
    /// @return -1: there is nothing at the moment, or another node leads the partition
    long nextFetchOffset(String group, TopicView topic, int partition);

    /// Gives a member what is free among the records that were read from `from` on.
    ///
    /// @param found with [#isReadCommitted] as the group has it
    /// @param maxRecords records
    List<AcquiredRange> acquire(
            String group,
            TopicView topic,
            int partition,
            String member,
            long from,
            ReadOutcome.Found found,
            int maxRecords);

    /// @param last belongs to it
    /// @param deliveryCount with this one
    record AcquiredRange(long first, long last, int deliveryCount) {}

    /// Settles records that the member has; all of them, or none.
    CompletableFuture<AckResult> acknowledge(
            String group, TopicView topic, int partition, String member, List<AckBatch> acks);

    /// @param types one verdict for all records of the range, or one for each of them
    record AckBatch(long first, long last, List<AckType> types) {}

    enum AckType implements NumberedEnum {
        /// There is no record with that offset.
        GAP(0),
        ACCEPT(1),
        /// Somebody shall get it again.
        RELEASE(2),
        REJECT(3),
        /// The member needs more time.
        RENEW(4);

        private final int number;

        AckType(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }

        /// `null`: there is no verdict of that number.
        public static @Nullable AckType of(int number) {
            return NumberedEnum.find(AckType.class, number);
        }
    }

    enum AckResult {
        /// It is in the log, and counts after any crash.
        DONE,
        /// The member does not have all of these records, or no longer.
        NOT_ACQUIRED,
        /// Another node leads the partition, or will: the records are given again.
        LEADER_CHANGED
    }

    /// Gives back at once all that a member has.
    void release(String group, String member);

    /// Calls `onAvailable` when records of a partition may be free again that somebody had, until
    /// the answer is closed.
    AutoCloseable watch(List<Long> partitions, Runnable onAvailable);
}
