package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Keeps a follower's [GroupClock] at its leader's time.
///
/// A follower that catches up cannot tell an old entry from a leader with a slow clock, so the entry
/// sets its time back, in an idle group by hours. It then submits an entry without commands, which
/// gets the leader's present time. Thread-safe.
final class GroupClockSynchronizer {

    private static final long TOLERANCE_MS = 500;

    private final LocalGroup group;
    private final AtomicBoolean isPending = new AtomicBoolean();
    private volatile boolean mayLag;

    GroupClockSynchronizer(LocalGroup group) {
        this.group = group;
    }

    /// See [GroupClock#onEntryApplied].
    void onEntryApplied(long timestampMs, boolean live) {
        long beforeMs = group.timeMs();
        group.time.onEntryApplied(timestampMs, live);
        if (isBehind(beforeMs)) {
            mayLag = true;
        }
        requestTimestamp();
    }

    private boolean isBehind(long timeMs) {
        return timeMs - group.timeMs() > TOLERANCE_MS;
    }

    private void requestTimestamp() {
        if (mayLag && group.leaderTerm < 0 && isPending.compareAndSet(false, true)) {
            long startNanos = group.clock.nanoTime();
            group.submit(
                    new Proposal(
                            Durability.QUORUM_FSYNC, outcome -> onOutcome(outcome, startNanos), 0),
                    true);
        }
    }

    /// A slow response carries an old timestamp too. After a quick failure, the next entry retries.
    private void onOutcome(ProposalOutcome outcome, long startNanos) {
        boolean wasSlow =
                TimeUnit.NANOSECONDS.toMillis(group.clock.nanoTime() - startNanos) > TOLERANCE_MS;
        if (outcome instanceof ProposalOutcome.Applied) {
            mayLag = wasSlow && isBehind(group.clock.wallMs());
        }
        isPending.set(false);
        if (wasSlow) {
            requestTimestamp();
        }
    }
}
