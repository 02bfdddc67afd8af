package io.mainstay.kernel.cluster;

import java.util.Arrays;
import java.util.Collection;

/// Decides whether this node is far slower than the others.
///
/// The input is one delay a second: the worst of timer lateness, mean fsync time and the round trip
/// to the nearest peer. None of these grows much with the node's share of the load. The median of
/// five seconds counts, so a single pause does not. The verdict is relative: if all nodes are
/// overloaded, none is slow, because moving leaders would not help.
///
/// Not thread-safe.
final class SlowNodeDetector {

    /// The delay from which a node should not lead.
    static final long SLOW_MS = 200;

    /// The delay from which the requests of a node's own clients begin to time out.
    static final long TOO_SLOW_MS = 800;

    /// The factor by which most of the other nodes must be faster.
    private static final int FACTOR = 8;

    private static final int WINDOW = 5;

    /// Samples without slowness before the verdict is lifted. It doubles with each relapse, since a
    /// node may be slow only while it leads.
    static final int FIRST_HOLD = 10;

    private static final int MAX_HOLD = 600;

    private final long thresholdMs;
    private final long[] delays = new long[WINDOW];
    private int next;
    private boolean slow;
    private int hold = FIRST_HOLD;
    private int samplesSinceSlow = 2 * MAX_HOLD;

    SlowNodeDetector(long thresholdMs) {
        this.thresholdMs = thresholdMs;
    }

    /// Records the delay of the last second.
    ///
    /// @param peerDelaysMs the [#delayMs] of each other node that responds
    void sample(long delayMs, Collection<Long> peerDelaysMs) {
        delays[next] = delayMs;
        next = (next + 1) % WINDOW;
        long own = delayMs();
        long fasterPeers = peerDelaysMs.stream().filter(peer -> peer * FACTOR <= own).count();
        if (own >= thresholdMs && fasterPeers > peerDelaysMs.size() / 2) {
            if (!slow) {
                boolean relapse = samplesSinceSlow < 2 * MAX_HOLD;
                hold = relapse ? Math.min(2 * hold, MAX_HOLD) : FIRST_HOLD;
            }
            slow = true;
            samplesSinceSlow = 0;
        } else {
            samplesSinceSlow = Math.min(samplesSinceSlow + 1, 2 * MAX_HOLD);
            slow &= samplesSinceSlow < hold;
        }
    }

    /// The median of the latest samples.
    long delayMs() {
        long[] sorted = delays.clone();
        Arrays.sort(sorted);
        return sorted[WINDOW / 2];
    }

    boolean isSlow() {
        return slow;
    }
}
