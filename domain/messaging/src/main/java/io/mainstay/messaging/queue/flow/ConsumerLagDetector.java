package io.mainstay.messaging.queue.flow;

/// Detects fast consumers that lag nevertheless. Publishers then use the CPU time and network
/// capacity that the consumers need to keep up, so both gain if [PublisherThrottle] pauses the
/// publishers briefly. Apply thread only.
///
/// A queue with slow or no consumers has a backlog too, but that is no reason to throttle.
/// Consumers count as fast if, at their current rate, they would drain the ready messages within
/// [#DRAIN_HORIZON_MS].
public final class ConsumerLagDetector {

    /// Up to this many ready messages do not indicate lag.
    private static final long MIN_BACKLOG = 1_000;

    private static final long DRAIN_HORIZON_MS = 1_000;

    /// The interval over which the ack rate is sampled.
    private static final long SAMPLE_MS = 20;

    private long sampledAtMs;
    private long sampledAcks;

    /// The recent ack rate, in messages per second.
    private double ackRate;

    private boolean lagging;

    /// @param nowMs monotonic time
    /// @param ready the number of ready messages
    /// @param acked the total number of acked messages
    public boolean update(long nowMs, long ready, long acked) {
        long elapsed = nowMs - sampledAtMs;
        if (elapsed >= SAMPLE_MS) {
            double sampleRate = (acked - sampledAcks) * 1_000.0 / elapsed;
            // Reset the average after a long idle period.
            ackRate = elapsed >= DRAIN_HORIZON_MS ? sampleRate : (3 * ackRate + sampleRate) / 4;
            sampledAtMs = nowMs;
            sampledAcks = acked;
        }
        // Hysteresis: once lagging, the threshold is halved, so that the state does not flap.
        long threshold = lagging ? MIN_BACKLOG / 2 : MIN_BACKLOG;
        lagging = ready > threshold && ready < ackRate * DRAIN_HORIZON_MS / 1_000;
        return lagging;
    }
}
