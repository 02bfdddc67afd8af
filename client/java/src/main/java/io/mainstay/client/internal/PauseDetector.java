package io.mainstay.client.internal;

import java.util.concurrent.TimeUnit;

/// Detects a pause of the whole process from a tick that runs much later than scheduled.
///
/// Reads both clocks, because the monotonic clock stops while the machine is suspended. A wall
/// clock jump also counts as a pause, which only costs one ping to the node.
final class PauseDetector {

    private final Loop loop;
    private final long toleranceMs;
    private long expectedMs;
    private long lastNanos;
    private long lastWallMs;

    /// @param toleranceMs the max lateness that does not count as a pause
    PauseDetector(Loop loop, long toleranceMs) {
        this.loop = loop;
        this.toleranceMs = toleranceMs;
        expectTickIn(0);
    }

    /// The next tick is due in `inMs`.
    void expectTickIn(long inMs) {
        expectedMs = inMs;
        lastNanos = loop.nanoTime();
        lastWallMs = loop.wallMs();
    }

    /// @return the length of the pause in ms, or 0 if there was none
    long tick() {
        long byMonotonic = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - lastNanos);
        long byWall = loop.wallMs() - lastWallMs;
        long latenessMs = Math.max(byMonotonic, byWall) - expectedMs;
        return latenessMs > toleranceMs ? latenessMs : 0;
    }
}
