package io.mainstay.messaging.queue.flow;

/// Whether the consumers of a queue are quick and fall behind all the same: then its publishers
/// take from them what they need to keep up (processor time, the network), and it is best for both
/// when publishers wait a moment ([PublisherThrottle]). Apply thread only.
///
/// A queue whose consumers are slow, or are not there, has a backlog, and a backlog is no reason to
/// slow a publisher. What tells one from the other: at their present speed quick consumers would be
/// through with what is ready within [#DRAIN_HORIZON_MS].
public final class ConsumerLagDetector {

    /// Messages that are ready and no sign of anything.
    private static final long MIN_BACKLOG = 1_000;

    private static final long DRAIN_HORIZON_MS = 1_000;

    /// Over so long a speed is measured.
    private static final long SAMPLE_MS = 20;

    private long sampledAtMs;
    private long sampledAcks;

    /// Messages a second that consumers were through with lately.
    private double ackRate;

    private boolean lagging;

    /// @param nowMs monotonic
    /// @param ready messages that wait
    /// @param acked messages that consumers were through with since the beginning
    public boolean update(long nowMs, long ready, long acked) {
        long elapsed = nowMs - sampledAtMs;
        if (elapsed >= SAMPLE_MS) {
            double sampleRate = (acked - sampledAcks) * 1_000.0 / elapsed;
            // A queue at which nothing happened for long begins anew.
            ackRate = elapsed >= DRAIN_HORIZON_MS ? sampleRate : (3 * ackRate + sampleRate) / 4;
            sampledAtMs = nowMs;
            sampledAcks = acked;
        }
        // Once begun it goes on until half of it is gone, or it would begin and end all the time.
        long threshold = lagging ? MIN_BACKLOG / 2 : MIN_BACKLOG;
        lagging = ready > threshold && ready < ackRate * DRAIN_HORIZON_MS / 1_000;
        return lagging;
    }
}
