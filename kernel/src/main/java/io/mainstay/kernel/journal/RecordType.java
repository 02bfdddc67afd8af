package io.mainstay.kernel.journal;

import org.jspecify.annotations.Nullable;

/// The type of a journal record. The numbers are stored on disk and are never reused.
public enum RecordType {
    /// One batch of a raft group's log, as the raft engine built it.
    BATCH(1),
    /// Truncates the group's log to end at `baseOffset`.
    TRUNCATE(2),
    /// Moves the start of the group's log to (`baseOffset`, `epoch`). A durable snapshot covers
    /// everything before.
    START_AT(3),
    /// Empties the group's log, which restarts at the snapshot (`baseOffset`, `epoch`).
    RESET_TO_SNAPSHOT(4),
    /// The group's vote, term and leader. The `group` package defines the payload.
    ELECTION_STATE(5),
    /// Written by the journal at the start of each commit block. Carries the synced position
    /// (`baseOffset`) and the oldest segment that is still needed (`lastOffset`).
    SYNC_MARK(6),
    /// Written by the journal as the last record of a clean stop, with the same fields as a sync
    /// mark.
    CLEAN_STOP(7),
    /// Written by the journal to close a segment, whose remainder is unused. The next segment is
    /// already durable.
    SEGMENT_END(8),
    /// Payloads of the group that were relocated from older records: the live ones with addresses
    /// from `baseOffset` to `lastOffset`, exclusive. The `group` package defines the encoding.
    BODIES(9);

    private final int number;

    RecordType(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /// The type with that number, or `null` for a number that no version has used.
    static @Nullable RecordType of(int number) {
        return switch (number) {
            case 1 -> BATCH;
            case 2 -> TRUNCATE;
            case 3 -> START_AT;
            case 4 -> RESET_TO_SNAPSHOT;
            case 5 -> ELECTION_STATE;
            case 6 -> SYNC_MARK;
            case 7 -> CLEAN_STOP;
            case 8 -> SEGMENT_END;
            case 9 -> BODIES;
            default -> null;
        };
    }
}
