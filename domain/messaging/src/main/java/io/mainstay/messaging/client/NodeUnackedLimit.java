package io.mainstay.messaging.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the unacked deliveries of all channels on a node. Each one uses heap until it is settled,
/// and a consumer without a prefetch limit might never settle any. Channels report their counts in
/// steps of [#STEP]. Thread-safe.
///
/// At the limit, a channel with at least [#MIN_PER_CHANNEL] unacked deliveries gets no more until
/// it or another channel settles some. Undelivered messages stay in their queue.
final class NodeUnackedLimit {

    static final int STEP = 1_024;

    /// Unacked deliveries that every channel may have, regardless of other channels.
    static final int MIN_PER_CHANNEL = 2_048;

    private final long max;
    private final AtomicLong count = new AtomicLong();
    private final Set<ChannelWindow> waiting = ConcurrentHashMap.newKeySet();

    NodeUnackedLimit(long max) {
        this.max = max;
    }

    boolean isFull() {
        return count.get() >= max;
    }

    void add(long deliveries) {
        long after = count.addAndGet(deliveries);
        if (after < max && after - deliveries >= max) {
            for (ChannelWindow window : List.copyOf(waiting)) {
                // Remove the window before it retries, because it may register again.
                waiting.remove(window);
                window.wakeWaiters();
            }
        }
    }

    /// Registers the window for a wakeup when capacity is freed. The caller must then check for
    /// capacity again.
    void addWaiter(ChannelWindow window) {
        waiting.add(window);
    }

    void removeWaiter(ChannelWindow window) {
        waiting.remove(window);
    }

    long count() {
        return count.get();
    }
}
