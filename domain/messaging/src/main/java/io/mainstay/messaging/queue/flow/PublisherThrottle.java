package io.mainstay.messaging.queue.flow;

import io.mainstay.messaging.api.QueueView;

import java.util.List;

/// Whether a session's publishes wait, since consumers of a queue where they go [fall
/// behind][ConsumerLagDetector]. Event loop only.
///
/// It waits for [#MAX_PAUSE_MS] at most and then has as long a time for itself, so a publisher
/// keeps at least half its speed whatever consumers do.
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

    /// @param nowMs monotonic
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
