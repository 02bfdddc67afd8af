package io.mainstay.kernel.cluster;

import java.util.Arrays;

/// Decides by which factor this node stretches its raft timeouts.
///
/// On an overloaded machine a heartbeat or a vote can take longer than the timeout that waits for
/// it. Leaders then lose their majority and elections fail, again and again, although every node
/// runs. Timeouts that follow the node's measured delays end this. Raft's safety does not depend
/// on them.
///
/// Not thread-safe.
final class TimeoutScaler {

    /// The default timeouts are sufficient for delays up to this value.
    private static final long NORMAL_DELAY_MS = 100;

    static final int MAX_FACTOR = 8;

    private static final int WINDOW = 10;

    private final long[] delays = new long[WINDOW];
    private int next;
    private int factor = 1;
    private int samplesBelow;

    /// Records the worst delay of the last second, and returns the factor.
    int sample(long delayMs) {
        delays[next] = delayMs;
        next = (next + 1) % WINDOW;
        long[] sorted = delays.clone();
        Arrays.sort(sorted);
        // The third longest: a single pause, which may fall into two samples, changes nothing.
        int target = Math.clamp(sorted[WINDOW - 3] / NORMAL_DELAY_MS, 1, MAX_FACTOR);
        // The factor rises at once but falls with a delay, since an overload includes quiet
        // seconds.
        samplesBelow = target < factor ? samplesBelow + 1 : 0;
        if (target > factor || samplesBelow == WINDOW) {
            factor = target;
            samplesBelow = 0;
        }
        return factor;
    }
}
