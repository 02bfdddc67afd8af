package io.mainstay.kernel.group.engine;

import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftMessageQueue;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/// The raft engine's inbound message queue. It never blocks, but records how long the engine wanted
/// to wait, so that one thread can drive many groups. Confined to the driver thread.
final class EngineMessageQueue implements RaftMessageQueue {

    private final Queue<QueueEntry> messages = new ArrayDeque<>();
    private Predicate<RaftMessage> dropFilter = message -> false;
    private boolean wokenUp;
    private boolean tookMessage;
    private long timeoutMs;

    /// Sets the filter for messages to drop. It is evaluated when a message is polled.
    void setDropFilter(Predicate<RaftMessage> filter) {
        dropFilter = filter;
    }

    void beginPoll() {
        wokenUp = false;
        tookMessage = false;
        timeoutMs = 0;
    }

    /// Whether a message or a wake-up has arrived since the last poll.
    boolean hasMessages() {
        return wokenUp || !messages.isEmpty();
    }

    /// Whether the engine should be polled again immediately.
    boolean hasMoreWork() {
        return tookMessage || wokenUp || !messages.isEmpty();
    }

    long timeoutMs() {
        return timeoutMs;
    }

    @Override
    public Optional<QueueEntry> poll(long timeoutMs) {
        this.timeoutMs = timeoutMs;
        QueueEntry message = messages.poll();
        while (message != null && dropFilter.test(message.message())) {
            message = messages.poll();
        }
        tookMessage = message != null;
        return Optional.ofNullable(message);
    }

    @Override
    public CompletionStage<RaftMessage> add(RaftMessage message) {
        CompletableFuture<RaftMessage> future = new CompletableFuture<>();
        messages.add(new Waiting(message, future));
        return future;
    }

    @Override
    public boolean isEmpty() {
        return messages.isEmpty();
    }

    @Override
    public void wakeup() {
        wokenUp = true;
    }

    private record Waiting(RaftMessage message, CompletableFuture<RaftMessage> future)
            implements QueueEntry {}
}
