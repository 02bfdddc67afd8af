package io.mainstay.kernel.timer;

import java.time.Duration;
import java.util.Optional;

/// The time by which a node deletes data for its age. It follows the [ClusterTime], except across a gap:
/// a large step forward, or a long downtime, which a node cannot tell apart. It then continues from before the
/// gap, until the hold ends on any node, or the clock is corrected. Thread-safe.
public final class RetentionClock {

    /// Earlier than any data, so nothing is deleted. Durations can still be subtracted from it.
    public static final long UNKNOWN = -1;

    /// A smaller step is followed at once.
    public static final long MIN_GAP_MS = Duration.ofHours(1).toMillis();

    private static final double HOUR_MS = Duration.ofHours(1).toMillis();

    /// What survives a restart.
    ///
    /// @param gapMs the cluster time less `timeMs`; 0 without a gap
    /// @param heldMs the uptime for which the gap has been held
    public record State(long timeMs, long gapMs, long heldMs) {
        public static final State NONE = new State(UNKNOWN, 0, 0);
    }

    private final long holdMs;
    private final long lastRunMs;
    private final boolean isStopped;

    // Guarded by this.
    private State state;
    private long uptimeMs;

    /// @param stored the [#state] of the last run
    public RetentionClock(State stored, Duration hold) {
        this(stored, hold, false);
    }

    /// Returns a clock that stays at [#UNKNOWN].
    public static RetentionClock stopped() {
        return new RetentionClock(State.NONE, Duration.ZERO, true);
    }

    private RetentionClock(State stored, Duration hold, boolean isStopped) {
        this.isStopped = isStopped;
        this.state = stored;
        this.lastRunMs = stored.timeMs;
        this.holdMs = hold.toMillis();
    }

    boolean isLongBeforeLastRun(long timeMs) {
        return timeMs < lastRunMs - MIN_GAP_MS;
    }

    /// @param peerMs the latest retention time of the other nodes, which may have run through the gap
    synchronized void update(long clusterMs, long nowUptimeMs, long peerMs) {
        if (isStopped) {
            return;
        }
        long knownMs = Math.max(timeMs(nowUptimeMs), peerMs);
        long gapMs = clusterMs - knownMs;
        long heldMs = gapMs - state.gapMs > MIN_GAP_MS ? 0 : state.heldMs + nowUptimeMs - uptimeMs;
        boolean follows = knownMs == UNKNOWN || gapMs <= MIN_GAP_MS || heldMs >= holdMs;
        state = follows ? new State(clusterMs, 0, 0) : new State(knownMs, gapMs, heldMs);
        uptimeMs = nowUptimeMs;
    }

    /// Ends the hold of the present gap, and returns whether there was one.
    public synchronized boolean confirmGap() {
        boolean hasGap = state.gapMs > 0;
        state = new State(state.timeMs + state.gapMs, 0, 0);
        return hasGap;
    }

    synchronized long timeMs(long nowUptimeMs) {
        return state.timeMs == UNKNOWN ? UNKNOWN : state.timeMs + nowUptimeMs - uptimeMs;
    }

    public synchronized State state() {
        return state;
    }

    /// Describes the present gap for operators, without a final period.
    public synchronized Optional<String> describeGap() {
        return state.gapMs == 0
                ? Optional.empty()
                : Optional.of(
                        "The time advanced by %.1f hours at once, by a step of the clock or by downtime. For another %.1f hours, retention ignores that gap and no backup is pruned. If the clock is right, 'mainstay cluster confirm-time' ends the wait; data from before the gap then counts as that much older"
                                .formatted(
                                        state.gapMs / HOUR_MS, (holdMs - state.heldMs) / HOUR_MS));
    }
}
