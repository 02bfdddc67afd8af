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

    /// Doubles with each slower response, so that the requests cannot keep a cluster overloaded.
    private volatile long maxRoundTripMs = TOLERANCE_MS;

    GroupClockSynchronizer(LocalGroup group) {
        this.group = group;
    }

    /// See [GroupClock#onEntryApplied].
    void onEntryApplied(long timestampMs, boolean live) {
        long beforeMs = group.timeMs();
        boolean isFirst = live && !group.time.isContinuous();
        group.time.onEntryApplied(timestampMs, live);
        if (isBehind(beforeMs)) {
            mayLag = true;
            if (isFirst) {
                group.time.setUnconfirmed(true);
            }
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
        long roundTripMs = TimeUnit.NANOSECONDS.toMillis(group.clock.nanoTime() - startNanos);
        if (outcome instanceof ProposalOutcome.Applied) {
            long limitMs = maxRoundTripMs;
            mayLag = roundTripMs > limitMs && isBehind(group.clock.wallMs());
            if (!mayLag) {
                group.time.setUnconfirmed(false);
            }
            maxRoundTripMs = mayLag ? 2 * limitMs : TOLERANCE_MS;
        }
        isPending.set(false);
        if (roundTripMs > TOLERANCE_MS) {
            requestTimestamp();
        }
    }
}
