package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.message.DeadLetterReason;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.state.QueueMemory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// The dead letters of an `at-least-once` queue that have no route yet. They stay in the queue, where
/// no consumer gets them, and are routed again after the topology has changed.
///
/// Each is logged as a handoff without an id, so that the next leader keeps it too. Apply thread only.
final class UnroutedDeadLetters {

    /// The heap of an entry here, and of its handoff in the state machine.
    private static final int BYTES = 256;

    /// Each queue may keep this many whatever the memory pressure.
    private static final int MIN_CAPACITY = 1_024;

    private static final long MIN_RETRY_MS = 1_000;

    /// RabbitMQ's interval.
    private static final long MAX_RETRY_MS = 180_000;

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final BiConsumer<Long, DeadLetterReason> retry;
    private final Map<Long, DeadLetterReason> kept = new LinkedHashMap<>();

    /// The topology revision in which the oldest had no route.
    private long revision;

    private boolean isCheckScheduled;

    UnroutedDeadLetters(
            QueueDispatcher dispatcher,
            LeaderQueue queue,
            BiConsumer<Long, DeadLetterReason> retry) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.retry = retry;
    }

    boolean isFull() {
        return kept.size() >= MIN_CAPACITY
                && dispatcher.memory().pressure() == QueueMemory.Pressure.CRITICAL;
    }

    /// Keeps a message. Without memory, one that a consumer has returned becomes ready again.
    ///
    /// @param triedRevision the topology revision before the attempt to route it
    void add(long sequence, DeadLetterReason reason, long triedRevision) {
        if (dispatcher.handoffs().find(queue.view.id(), sequence) == null) {
            if (isFull()
                    && (reason == DeadLetterReason.REJECTED
                            || reason == DeadLetterReason.DELIVERY_LIMIT)) {
                queue.requeuer.release(sequence, false);
                return;
            }
            dispatcher.enqueueCommand(BeginHandoff.withoutId(queue.view.id(), sequence, reason));
            dispatcher.flushSettlements();
        }
        revision = kept.isEmpty() ? triedRevision : Math.min(revision, triedRevision);
        kept.put(sequence, reason);
        queue.deletionBarrier.remove(sequence);
        dispatcher.memory().add(BYTES);
        dispatcher.queues().reportUnrouted(queue.view.id(), kept.size());
        scheduleCheck();
    }

    /// A retry reads every message, so many wait longer.
    private void scheduleCheck() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            long delayMs = Math.clamp(kept.size(), MIN_RETRY_MS, MAX_RETRY_MS);
            dispatcher.runAt(dispatcher.nowMs() + delayMs, this::check);
        }
    }

    private void check() {
        if (!kept.isEmpty() && dispatcher.context().topologyView().revision() != revision) {
            Map<Long, DeadLetterReason> due = new LinkedHashMap<>(kept);
            removeAll();
            due.forEach(retry);
            dispatcher.markDirty(queue);
        }
        isCheckScheduled = false;
        if (!kept.isEmpty()) {
            scheduleCheck();
        }
    }

    /// Forgets all messages, and returns their sequences.
    List<Long> removeAll() {
        List<Long> all = List.copyOf(kept.keySet());
        kept.clear();
        dispatcher.memory().add(-(long) BYTES * all.size());
        dispatcher.queues().reportUnrouted(queue.view.id(), 0);
        return all;
    }

    int count() {
        return kept.size();
    }
}
