package io.mainstay.topics.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.Result;
import io.mainstay.common.Result.Kind;

/// The reasons for rejecting a record batch. [InvalidRecords] may wrap one; see [#of].
public enum AppendError implements NumberedEnum, Result.Reason {
    /// The partition does not exist, or does not exist yet.
    NO_PARTITION(1, Kind.NOT_FOUND),
    /// This node does not lead the partition.
    NOT_LEADER(2, Kind.UNAVAILABLE),
    /// The batch's length, magic byte or checksum is invalid, for example after corruption in
    /// transit.
    CORRUPT(3, Kind.INVALID),
    /// The batch or one of its records violates a rule of the protocol or of the topic.
    INVALID(4, Kind.INVALID),
    /// The timestamp of a record is outside the topic's bounds.
    INVALID_TIMESTAMP(5, Kind.INVALID),
    /// The batch exceeds the size limit.
    TOO_LARGE(6, Kind.LIMIT),
    /// Earlier batches of the same producer are missing.
    SEQUENCE_GAP(7, Kind.CONFLICT),
    /// The partition does not know the producer, and this is not the producer's first batch.
    /// The producer retries, starting with its oldest unacknowledged batch.
    NOT_FIRST_BATCH(8, Kind.UNAVAILABLE),
    /// The transactional id is unknown, or belongs to another producer id.
    UNKNOWN_PRODUCER(9, Kind.CONFLICT),
    /// The batch is not transactional, but its producer has an open transaction in the
    /// partition.
    OUTSIDE_TRANSACTION(10, Kind.CONFLICT),
    /// The producer's previous transaction is still being completed; the producer retries.
    CONCURRENT_TRANSACTION(11, Kind.UNAVAILABLE),
    /// A newer instance of the producer has fenced this one.
    PRODUCER_FENCED(12, Kind.CONFLICT),
    /// The producer has no open transaction, or has not added this partition to it.
    NO_TRANSACTION(13, Kind.CONFLICT),
    /// Too many writes are pending, or too few replicas are in sync. A later retry may succeed.
    BUSY(14, Kind.UNAVAILABLE),
    /// The partition does not know the producer, and the memory for producers is full.
    TOO_MANY_PRODUCERS(15, Kind.LIMIT),
    /// The disk or the namespace's quota is full.
    DISK_FULL(16, Kind.UNAVAILABLE);

    private final int number;
    private final Kind kind;

    AppendError(int number, Kind kind) {
        this.number = number;
        this.kind = kind;
    }

    /// Narrows the reason of a rejected append. Every other reason is one of the raft group.
    public static AppendError of(Result.Reason reason) {
        return switch (reason) {
            case AppendError error -> error;
            case InvalidRecords invalid -> invalid.error();
            default -> BUSY;
        };
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public Kind kind() {
        return kind;
    }

    @Override
    public String code() {
        return name();
    }
}
