package io.mainstay.messaging.queue.flow;

import java.util.Arrays;

/// The queues on this node whose publishers are currently throttled (RabbitMQ's *flow* state).
/// Thread-safe. While the set is empty, a lookup is one volatile read.
public final class ThrottledQueues {

    private static final long[] NONE = {};

    private volatile long[] ids = NONE;

    public synchronized void set(long queue, boolean throttled) {
        if (throttled == contains(queue)) {
            return;
        }
        ids =
                throttled
                        ? append(ids, queue)
                        : Arrays.stream(ids).filter(id -> id != queue).toArray();
    }

    private static long[] append(long[] ids, long queue) {
        long[] more = Arrays.copyOf(ids, ids.length + 1);
        more[ids.length] = queue;
        return more;
    }

    public boolean isEmpty() {
        return ids.length == 0;
    }

    public boolean contains(long queue) {
        for (long id : ids) {
            if (id == queue) {
                return true;
            }
        }
        return false;
    }
}
