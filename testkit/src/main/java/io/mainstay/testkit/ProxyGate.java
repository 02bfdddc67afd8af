package io.mainstay.testkit;

import java.util.concurrent.ThreadLocalRandom;

/// Controls the data flow of a [FaultProxy]: pauses it, or throttles it towards the client.
final class ProxyGate {
    private static final int CHUNK_BYTES = 16 * 1024;

    /// Keeps throttled chunks small enough that a change of the limit takes effect quickly.
    private static final int CHUNKS_PER_SECOND = 20;

    /// Linux adds this to the round trip before it sends a lost segment again.
    private static final int MIN_RETRANSMIT_MS = 200;

    private boolean paused;
    private int bytesPerSecond;
    private int delayMs;
    private double lossShare;

    synchronized void pause() {
        paused = true;
    }

    synchronized void resume() {
        paused = false;
        notifyAll();
    }

    synchronized void bytesPerSecond(int bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("Bytes per second must be 0 or more, was " + bytes);
        }
        bytesPerSecond = bytes;
    }

    synchronized void degrade(int oneWayMs, double loss) {
        delayMs = oneWayMs;
        lossShare = loss;
    }

    /// Returns the maximum size of one read.
    synchronized int chunkBytes(boolean towardsClient) {
        return towardsClient && bytesPerSecond > 0
                ? Math.clamp(bytesPerSecond / CHUNKS_PER_SECOND, 1, CHUNK_BYTES)
                : CHUNK_BYTES;
    }

    /// Blocks while the flow is paused. If it is throttled, also sleeps for the transfer time of
    /// `bytes`.
    void awaitPermit(boolean towardsClient, int bytes) throws InterruptedException {
        long pauseMs;
        synchronized (this) {
            while (paused) {
                wait();
            }
            pauseMs =
                    towardsClient && bytesPerSecond > 0
                            ? Math.max(1, bytes * 1000L / bytesPerSecond)
                            : 0;
            pauseMs += delayMs;
            while (ThreadLocalRandom.current().nextDouble() < lossShare) {
                pauseMs += MIN_RETRANSMIT_MS + 2L * delayMs;
            }
        }
        if (pauseMs > 0) {
            Thread.sleep(pauseMs);
        }
    }
}
