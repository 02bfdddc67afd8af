package io.mainstay.kernel.timer;

import io.mainstay.platform.Clock;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/// The time on which a majority of the nodes' clocks agree. It is the wall clock of everything in a node.
/// Thread-safe.
///
/// Of the clocks that are known, take the latest time that a majority has reached, and the earliest that
/// a majority has not passed. While a majority is right, the right time lies between the two. This time
/// advances with the monotonic clock, and moves only as far as needed to stay between them. So a
/// minority changes nothing, and neither does the lack of a majority.
public final class ClusterTime implements Clock {

    /// The machine's clock is used while it is this close, which spares a healthy cluster the error of the measurement.
    private static final long TOLERANCE_MS = 250;

    /// The width up to which the first range counts as an agreement.
    private static final long AGREEMENT_MS = 2_000;

    /// The age at which a peer's clock is unknown again.
    static final long SAMPLE_LIFETIME_MS = 5_000;

    /// Raft groups slew a smaller difference, so their time does not go back.
    private static final long STEP_MS = 30_000;

    /// Exceeds the age of the stored time.
    private static final long STORED_AGE_MS = 360_000;

    /// A peer's clock was in this range at uptime 0.
    private record Sample(long lowMs, long highMs, long retentionMs, long receivedMs) {}

    private final Clock machine;
    private final long startNanos;
    private final RetentionClock retention;

    // Guarded by this.
    private final Map<Integer, Sample> samples = new TreeMap<>();
    private Set<Integer> peers = Set.of();
    private boolean acceptsMinority;

    private volatile boolean isAlone = true;
    private volatile boolean isTrusted;

    /// This time at uptime 0; valid if [#isTrusted].
    private volatile long offsetMs;

    private volatile long rewoundMs;

    /// The time at which the last run stored its state.
    private final long lastRunMs;

    public ClusterTime(Clock machine, RetentionClock retention) {
        this.machine = machine;
        this.retention = retention;
        this.lastRunMs = retention.state().timeMs() + retention.state().gapMs();
        this.startNanos = machine.nanoTime();
    }

    /// Sets the other nodes of the cluster, whether or not they are reachable.
    public synchronized void setPeers(Set<Integer> others) {
        peers = Set.copyOf(others);
        samples.keySet().retainAll(peers);
        isAlone = peers.isEmpty();
    }

    /// Lets the reachable nodes decide the first time. For a cluster that serves without most of its nodes.
    public synchronized void acceptMinority() {
        acceptsMinority = true;
        update();
    }

    long uptimeMs() {
        return (machine.nanoTime() - startNanos) / 1_000_000;
    }

    /// Records a peer's response.
    ///
    /// @param sentNanos the time of the request
    /// @param retentionMs the peer's [#retentionMs]
    public synchronized void onSample(int node, long sentNanos, long machineMs, long retentionMs) {
        if (peers.contains(node)) {
            long nowMs = uptimeMs();
            samples.put(
                    node,
                    new Sample(
                            machineMs - nowMs - 1,
                            machineMs - (sentNanos - startNanos) / 1_000_000 + 1,
                            retentionMs,
                            nowMs));
            update();
        }
    }

    /// Compares the clocks. Call it at least once a second.
    public synchronized void update() {
        long nowMs = uptimeMs();
        long ownMs = machine.wallMs() - nowMs;
        samples.values().removeIf(sample -> nowMs - sample.receivedMs > SAMPLE_LIFETIME_MS);
        int known = samples.size() + 1;
        int majority = (acceptsMinority && !isTrusted ? known : peers.size() + 1) / 2 + 1;
        if (known >= majority) {
            long lowMs = sorted(ownMs, Sample::lowMs)[known - majority];
            long highMs = sorted(ownMs, Sample::highMs)[majority - 1];
            // With an even number of clocks the two can be reversed.
            long fromMs = Math.min(lowMs, highMs);
            long toMs = Math.max(lowMs, highMs);
            long beforeMs = isTrusted ? offsetMs : lastRunMs - nowMs;
            offsetMs =
                    Math.clamp(
                            isTrusted ? offsetMs : firstOffsetMs(ownMs, fromMs, toMs, nowMs),
                            fromMs,
                            toMs);
            if (beforeMs - offsetMs > STEP_MS) {
                rewoundMs = rewoundMs + beforeMs - offsetMs + (isTrusted ? 0 : STORED_AGE_MS);
            }
            isTrusted = true;
        }
        if (isTrusted) {
            retention.update(
                    offsetMs + nowMs,
                    nowMs,
                    samples.values().stream()
                            .mapToLong(Sample::retentionMs)
                            .max()
                            .orElse(RetentionClock.UNKNOWN));
        }
    }

    private long[] sorted(long ownMs, ToLongFunction<Sample> bound) {
        return LongStream.concat(LongStream.of(ownMs), samples.values().stream().mapToLong(bound))
                .sorted()
                .toArray();
    }

    /// Of clocks that disagree, the earliest expires nothing early. One is wrong if the node has run long after it.
    private long firstOffsetMs(long ownMs, long fromMs, long toMs, long nowMs) {
        if (toMs - fromMs <= AGREEMENT_MS) {
            return ownMs;
        }
        return Arrays.stream(sorted(ownMs, Sample::lowMs))
                .filter(each -> !retention.isLongBeforeLastRun(each + nowMs))
                .findFirst()
                .orElse(fromMs);
    }

    @Override
    public long wallMs() {
        long machineMs = machine.wallMs();
        if (isAlone || !isTrusted) {
            return machineMs;
        }
        long agreedMs = offsetMs + uptimeMs();
        return Math.abs(machineMs - agreedMs) <= TOLERANCE_MS ? machineMs : agreedMs;
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    @Override
    public long machineMs() {
        return machine.wallMs();
    }

    @Override
    public boolean isTrusted() {
        return isAlone || isTrusted;
    }

    @Override
    public boolean allowsSteps() {
        return true;
    }

    @Override
    public long retentionMs() {
        return retention.timeMs(uptimeMs());
    }

    @Override
    public synchronized long rewoundMs() {
        if (isAlone && machine.wallMs() < offsetMs + uptimeMs() - STEP_MS) {
            // A caller may have seen the step already.
            update();
        }
        return rewoundMs;
    }

    /// Adopts the [#rewoundMs] of the last run or of another node, if it is larger.
    public synchronized void adoptRewound(long otherMs) {
        rewoundMs = Math.max(rewoundMs, otherMs);
    }

    public RetentionClock retention() {
        return retention;
    }
}
