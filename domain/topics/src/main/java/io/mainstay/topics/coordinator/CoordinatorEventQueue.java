package io.mainstay.topics.coordinator;

import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEvent;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEventProcessor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Runs the events of Kafka's coordinator, one at a time, on the event thread.
///
/// An event added with [#enqueueLast] runs before every task that is submitted to the thread after
/// it.
final class CoordinatorEventQueue implements CoordinatorEventProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorEventQueue.class);

    private final ConcurrentLinkedDeque<CoordinatorEvent> urgent = new ConcurrentLinkedDeque<>();
    private final ConcurrentLinkedDeque<CoordinatorEvent> waiting = new ConcurrentLinkedDeque<>();
    private final Executor thread;
    private volatile boolean closed;

    /// @param thread runs its tasks in order, one at a time
    CoordinatorEventQueue(Executor thread) {
        this.thread = thread;
    }

    @Override
    public synchronized void enqueueLast(CoordinatorEvent event) {
        checkOpen();
        waiting.addLast(event);
        execute(() -> run(waiting.poll()));
    }

    @Override
    public void enqueueFirst(CoordinatorEvent event) {
        checkOpen();
        urgent.addLast(event);
        execute(() -> {});
    }

    /// Runs a task on the event thread, after the events that are enqueued now.
    void execute(Runnable task) {
        thread.execute(
                () -> {
                    while (!urgent.isEmpty()) {
                        run(urgent.poll());
                    }
                    if (!closed) {
                        task.run();
                    }
                });
    }

    private void checkOpen() {
        if (closed) {
            throw new RejectedExecutionException("The group coordinator is stopping");
        }
    }

    private static void run(@Nullable CoordinatorEvent event) {
        if (event == null) {
            return;
        }
        try {
            event.run();
        } catch (RuntimeException e) {
            LOG.error("A consumer group request failed", e);
            event.complete(e);
        }
    }

    @Override
    public void close() {
        closed = true;
        for (CoordinatorEvent event = waiting.poll(); event != null; event = waiting.poll()) {
            event.complete(new NotCoordinatorException("The node is stopping"));
        }
    }
}
