package io.mainstay.kernel.group.log;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Clock;

import java.util.concurrent.TimeUnit;

/// Decides when the journal is synced. It is synced immediately if a caller waits for that. Other
/// data is synced after a time limit, which bounds the loss in a power failure, or at a size limit,
/// which bounds the latency of the next waiter. Confined to the driver thread.
public final class JournalSyncPolicy {

    private static final long MAX_DELAY_NANOS =
            TimeUnit.MILLISECONDS.toNanos(Durability.MAX_SYNC_DELAY_MS);
    private static final long MAX_UNSYNCED_BYTES = 4 << 20;

    private final Journal journal;
    private final Clock clock;

    /// The end of the unsynced data when the current delay started.
    private long waitingUpTo;

    private long waitingSince;

    public JournalSyncPolicy(Journal journal, Clock clock) {
        this.journal = journal;
        this.clock = clock;
    }

    /// Returns the nanoseconds until a sync is due: 0 or less if it is due now, `Long.MAX_VALUE` if
    /// everything is synced. Call after the journal was flushed.
    ///
    /// @param requested whether a caller waits for the sync
    public long nanosUntilSync(boolean requested) {
        long end = journal.end();
        long synced = journal.synced();
        if (end <= synced) {
            return Long.MAX_VALUE;
        }
        if (requested || end - synced >= MAX_UNSYNCED_BYTES) {
            return 0;
        }
        if (waitingUpTo <= synced) {
            waitingUpTo = end;
            waitingSince = clock.nanoTime();
        }
        return MAX_DELAY_NANOS - (clock.nanoTime() - waitingSince);
    }
}
