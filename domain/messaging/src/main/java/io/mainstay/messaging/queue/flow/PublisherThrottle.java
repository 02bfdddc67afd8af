package io.mainstay.messaging.queue.flow;

import io.mainstay.messaging.api.QueueView;

import java.util.List;

/// Decides whether a session's publishes pause because a target queue's consumers
/// [lag][ConsumerLagDetector]. Event loop only.
///
/// A pause lasts at most [#MAX_PAUSE_MS] and is followed by an equally long grace period. A
/// publisher therefore keeps at least half its rate, whatever the consumers do.
public final class PublisherThrottle {

    private static final long MAX_PAUSE_MS = 50;
    private static final long NO_QUEUE = 0;

    private final ThrottledQueues throttledQueues;
    private long queue = NO_QUEUE;
    private boolean paused;
    private long sinceMs;
    private boolean inGracePeriod;

    public PublisherThrottle(ThrottledQueues throttledQueues) {
        this.throttledQueues = throttledQueues;
    }

    public void onPublish(List<QueueView> targets) {
        if (queue != NO_QUEUE || throttledQueues.isEmpty()) {
            return;
        }
        for (int i = 0; i < targets.size(); i++) {
            onPublish(targets.get(i).id());
        }
    }

    void onPublish(long queueId) {
        if (throttledQueues.contains(queueId)) {
            queue = queueId;
        }
    }

    /// @param nowMs monotonic time
    public boolean isThrottled(long nowMs) {
        if (inGracePeriod && nowMs - sinceMs < MAX_PAUSE_MS) {
            queue = NO_QUEUE;
            return false;
        }
        inGracePeriod = false;
        if (queue == NO_QUEUE || !throttledQueues.contains(queue)) {
            queue = NO_QUEUE;
            paused = false;
            return false;
        }
        if (!paused) {
            paused = true;
            sinceMs = nowMs;
        } else if (nowMs - sinceMs >= MAX_PAUSE_MS) {
            paused = false;
            inGracePeriod = true;
            sinceMs = nowMs;
            queue = NO_QUEUE;
            return false;
        }
        return true;
    }
}
