package io.mainstay.messaging.fanout;

import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Delivers the messages of `amq.topic` to this node's subscribers, at most once. It never waits for
/// a subscriber's socket. Thread-safe.
public final class TopicFanout {
    public static final String EXCHANGE = "amq.topic";
    public static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(5);

    private final Messaging messaging;
    private final Executor thread;

    /// By virtual host. Changed only on `thread`, like `nextId`.
    private final Map<String, FanoutQueue> queues = new ConcurrentHashMap<>();

    private long nextId;

    /// @param thread runs tasks in order
    /// @param seed a random number, which makes the names of the queues unique
    public TopicFanout(Messaging messaging, Executor thread, long seed) {
        this.messaging = messaging;
        this.thread = thread;
        this.nextId = seed;
    }

    /// Creates a subscriber without bindings.
    ///
    /// @param eventLoop runs the callbacks. Subscribers that pass the same object share its tasks
    public FanoutSubscriber subscriber(String vhost, Executor eventLoop, FanoutListener listener) {
        return new FanoutSubscriber(this, vhost, eventLoop, listener);
    }

    void execute(Runnable task) {
        thread.execute(task);
    }

    FanoutQueue queueOf(String vhost) {
        FanoutQueue queue = queues.get(vhost);
        if (queue == null || queue.isClosed()) {
            queue =
                    new FanoutQueue(
                            messaging,
                            thread,
                            vhost,
                            QueueView.FANOUT_PREFIX + Long.toHexString(nextId++));
            queues.put(vhost, queue);
            queue.open();
        }
        return queue;
    }

    /// Deletes unused queues and bindings. Call it periodically.
    public void cleanUp() {
        if (!queues.isEmpty()) {
            thread.execute(
                    () -> {
                        queues.values().forEach(FanoutQueue::cleanUp);
                        queues.values().removeIf(FanoutQueue::isClosed);
                    });
        }
    }
}
