package io.mainstay.testkit;

/// What the pumps of a [FaultProxy] pass through: open or shut, and how fast towards the client.
final class ProxyGate {
    private static final int CHUNK_BYTES = 16 * 1024;

    /// Pieces per second at a limit: small enough that a change of the limit is felt soon.
    private static final int CHUNKS_PER_SECOND = 20;

    private boolean paused;
    private int bytesPerSecond;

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

    /// How much may be read at once.
    synchronized int chunkBytes(boolean towardsClient) {
        return towardsClient && bytesPerSecond > 0
                ? Math.clamp(bytesPerSecond / CHUNKS_PER_SECOND, 1, CHUNK_BYTES)
                : CHUNK_BYTES;
    }

    /// Waits until the gate is open, and at a limit for as long as `bytes` take.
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
        }
        if (pauseMs > 0) {
            Thread.sleep(pauseMs);
        }
    }
}
