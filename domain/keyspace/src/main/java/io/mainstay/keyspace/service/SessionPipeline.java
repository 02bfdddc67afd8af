package io.mainstay.keyspace.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.keyspace.api.BlockingWait;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.service.SessionOperation.Kind;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.PopTicket;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// Runs the operations of one session in order. Confined to the session's event loop.
///
/// ```
/// waiting → started (in the log, or already run) → [blocked → started again] → replied
/// ```
/// Consecutive writes are in flight together. A read waits for the writes before it, and for a read
/// barrier that began after it arrived. A cheap read between two writes goes through the log instead,
/// so that a shared connection does not pay one sync for each write.
final class SessionPipeline {
    private static final int MAX_OPERATIONS = 1024;
    private static final long MAX_BYTES = 1 << 20;

    /// The outcome of a blocked operation without a retry in flight.
    private static final CommandOutcome SUSPENDED = CommandOutcome.of(Reply.NULL);

    final long epoch;
    private final Consumer<List<SessionOperation>> onMoved;
    private final KeyspaceNode node;
    private final String namespace;
    private final Executor eventLoop;
    private final KeyspaceSession.Listener listener;
    private final ArrayDeque<SessionOperation> waiting = new ArrayDeque<>();
    private final ArrayDeque<SessionOperation> started = new ArrayDeque<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Runnable scheduledAdvance =
            () -> {
                isScheduled.set(false);
                advance();
            };
    private final Runnable onBatcherCapacity =
            () -> {
                this.awaitsBatcher = false;
                schedule();
            };
    private volatile boolean awaitsBatcher;

    private CommandBatcher.Chain chain = new CommandBatcher.Chain();
    private int database;

    /// Receives the [version][CommandOutcome#version] of each write, before its reply.
    LongConsumer onWritten = _ -> {};

    private long bytes;
    private long lastNumber;
    private long lastWriteNumber;
    private long lastRepliedNumber;
    private volatile long lastSubmittedNumber;
    private @Nullable Runnable afterNextReply;

    /// The last operation that the latest barrier covers, and that barrier's result.
    private long barrierNumber;

    private Reply barrierResult = Reply.OK;
    private boolean awaitsBarrier;

    /// Set while the only started operation is blocked.
    private BlockedClients.@Nullable Waiter waiter;

    private boolean isAdvancing;
    private boolean isThrottled;
    private boolean hasInlineCommit;
    private boolean isClosed;

    /// @param onMoved takes over all pending operations when the group has another epoch. None had an effect
    SessionPipeline(
            KeyspaceNode node,
            String namespace,
            long epoch,
            Executor eventLoop,
            KeyspaceSession.Listener listener,
            Consumer<List<SessionOperation>> onMoved) {
        this.epoch = epoch;
        this.onMoved = onMoved;
        this.node = node;
        this.namespace = namespace;
        this.eventLoop = eventLoop;
        this.listener = listener;
    }

    int database() {
        return database;
    }

    boolean isIdle() {
        return waiting.isEmpty() && started.isEmpty();
    }

    /// Returns the last operation that went into the log and cannot block. Any thread.
    long lastSubmittedNumber() {
        return lastSubmittedNumber;
    }

    /// Whether an operation has its reply. If not, `retry` runs after the next reply.
    boolean hasReplied(long number, Runnable retry) {
        if (number > lastRepliedNumber) {
            afterNextReply = retry;
        }
        return number <= lastRepliedNumber;
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean isBlocked() {
        return waiter != null;
    }

    boolean hasCapacity() {
        boolean hasRoom = hasRoom();
        isThrottled |= !hasRoom;
        return hasRoom;
    }

    private boolean hasRoom() {
        return isIdle()
                || (waiting.size() + started.size() < MAX_OPERATIONS
                        && bytes < MAX_BYTES
                        && !node.buffers.isFull());
    }

    void add(SessionOperation operation) {
        operation.number = ++lastNumber;
        if (operation.kind == Kind.WRITE) {
            lastWriteNumber = lastNumber;
        }
        bytes += operation.bytes;
        node.buffers.add(operation.bytes);
        waiting.add(operation);
        advance();
    }

    /// Any thread.
    void runOnLoop(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException _) {
            // The listener has stopped, and has closed the connection.
        }
    }

    /// Any thread.
    private void schedule() {
        if (!isScheduled.getAndSet(true)) {
            runOnLoop(scheduledAdvance);
        }
    }

    void advance() {
        if (isAdvancing) {
            return;
        }
        isAdvancing = true;
        try {
            boolean progressed = true;
            while (progressed) {
                progressed = finishFirst() || startNext();
            }
        } finally {
            isAdvancing = false;
        }
        if (isThrottled && !isClosed && hasRoom()) {
            isThrottled = false;
            listener.onCapacity();
        }
    }

    private boolean startNext() {
        SessionOperation next = waiting.peek();
        if (next == null
                || (!started.isEmpty() && started.getLast().isFence)
                || (!isClosed && !listener.isWritable())) {
            return false;
        }
        if (next.outcome != null) {
            // A reply that is known in advance, such as QUEUED, delays no later write.
            return started.add(waiting.remove());
        }
        if (isClosed && next.mayBlock) {
            dropWaiting();
            return false;
        }
        KeyspaceReplica replica = node.servingReplica();
        if (!started.isEmpty()) {
            boolean joinsWrites =
                    next.kind == Kind.WRITE || (next.isCheap && next.number < lastWriteNumber);
            return joinsWrites && !chain.isBroken() && replica != null && startWrite(replica);
        }
        boolean needsBarrier =
                next.kind != Kind.LOCAL
                        && (replica == null
                                || (next.kind != Kind.WRITE && !replica.group.isReadableNow()));
        if (needsBarrier && next.number > barrierNumber) {
            requestBarrier();
            return false;
        }
        if (next.kind != Kind.LOCAL
                && next.number <= barrierNumber
                && barrierResult instanceof Reply.Failure) {
            started.add(waiting.remove());
            next.outcome = CommandOutcome.of(barrierResult);
        } else if (next.kind == Kind.WRITE) {
            return startWrite(node.replica());
        } else {
            started.add(waiting.remove());
            run(next);
        }
        return true;
    }

    /// Starts the barrier after the loop's current task, so that it covers a whole pipeline.
    private void requestBarrier() {
        if (!awaitsBarrier) {
            awaitsBarrier = true;
            runOnLoop(
                    () -> {
                        long covered = lastNumber;
                        node.awaitCurrent(result -> runOnLoop(() -> onBarrier(covered, result)));
                    });
        }
    }

    private void onBarrier(long covered, Reply result) {
        awaitsBarrier = false;
        barrierNumber = covered;
        barrierResult = result;
        advance();
    }

    private boolean startWrite(KeyspaceReplica replica) {
        if (awaitsBatcher) {
            return false;
        }
        awaitsBatcher = true;
        if (!replica.hasCapacity(onBatcherCapacity)) {
            return false;
        }
        awaitsBatcher = false;
        started.add(waiting.remove());
        write(started.getLast());
        return true;
    }

    /// Runs the only started operation.
    private void run(SessionOperation operation) {
        if (operation.query != null) {
            operation.query.accept(
                    database,
                    reply -> {
                        operation.outcome = CommandOutcome.of(reply);
                        schedule();
                    });
            return;
        }
        if (operation.step != null) {

            operation.outcome = operation.step.apply(database);
            return;
        }
        CommandOutcome read =
                operation.kind == Kind.READ
                        ? node.replica()
                                .read(
                                        (Execute) operation.commandFor(database),
                                        epoch,
                                        operation.slot,
                                        operation.touchesKeys)
                        : null;
        if (read == null) {
            write(operation);
        } else {
            operation.outcome = read;
        }
    }

    private void write(SessionOperation operation) {
        KeyspaceReplica replica = node.replica();
        if (!hasInlineCommit) {
            hasInlineCommit = true;
            replica.group.enableInlineCommit(eventLoop);
        }
        if (started.size() == 1) {
            chain = new CommandBatcher.Chain();
            if (isClosed) {
                chain.abandon();
            }
        }
        if (!operation.mayBlock) {
            lastSubmittedNumber = operation.number;
        }
        if (operation.needsTicket && operation.ticket == 0) {
            operation.ticket = node.tickets.open();
        }
        operation.outcome = null;
        replica.write(
                chain,
                operation.entryFor(node, epoch, database),
                operation.usesDiskReserve,
                outcome -> {
                    operation.outcome = outcome;
                    schedule();
                });
    }

    private boolean finishFirst() {
        SessionOperation first = started.peek();
        CommandOutcome outcome = first == null ? null : first.outcome;
        if (first == null || outcome == null) {
            return false;
        }
        if (first.mayUseDiskReserve
                && !first.usesDiskReserve
                && started.size() == 1
                && ClusterErrors.isDiskFull(outcome)) {
            // Not at the first attempt: such commands cannot share a proposal with the others.
            first.usesDiskReserve = true;
            write(first);
            return true;
        }
        BlockingWait condition = outcome.blockingWait();
        if (condition != null) {
            block(first, outcome.reply(), condition);
        }
        if (first.outcome == SUSPENDED) {
            return resume(first);
        }
        reply(outcome);
        return true;
    }

    private void block(SessionOperation operation, Reply timeoutReply, BlockingWait condition) {
        operation.outcome = SUSPENDED;
        if (waiter != null) {
            node.blocked.suspend(node.replica(), waiter);
            return;
        }
        Execute retry = operation.onBlocked(database, condition.retry(), node.clock.nanoTime());
        waiter =
                new BlockedClients.Waiter(
                        new DatabaseId(namespace, retry.database()),
                        epoch,
                        operation,
                        condition,
                        operation.ticket == 0
                                ? null
                                : new PopTicket.Id(node.run.id(), operation.ticket),
                        timeoutReply,
                        this::schedule);
        node.blocked.add(node.replica(), waiter);
        listener.onBlocked();
    }

    private boolean resume(SessionOperation operation) {
        BlockedClients.Waiter blocked =
                Check.present(waiter, "a suspended operation has no waiter");
        Reply finalReply = blocked.finalReply;
        if (isClosed) {
            dropWaiting();
            reply(SUSPENDED);
        } else if (operation.ticket != 0
                && finalReply != null
                && !(finalReply instanceof Reply.Failure)) {
            // No push after the timeout's reply may go to the ticket.
            operation.isLastAttempt = true;
            write(operation);
        } else if (finalReply != null) {
            reply(CommandOutcome.of(finalReply));
        } else if (blocked.stream instanceof KeyEntry stream) {
            reply(node.replica().readStream(stream, (Execute) operation.commandFor(database)));
        } else if (blocked.isWoken) {
            run(operation);
        } else {
            return false;
        }
        return true;
    }

    private void reply(CommandOutcome outcome) {
        SessionOperation operation = started.getFirst();
        Reply reply =
                operation.ticket == 0 || waiter == null
                        ? outcome.reply()
                        : waiter.replyFor(outcome);
        if ((outcome.isMoved() || operation.ticket != 0)
                && reply.equals(CommandOutcome.MOVED.reply())) {
            handOver();
            return;
        }
        release(started.remove());
        if (operation.tracker != null && !outcome.scriptReads().isEmpty()) {
            operation.tracker.afterScript(outcome.scriptReads(), node.replica());
        }
        if (!isClosed && !outcome.scriptCalls().isEmpty()) {
            listener.onScriptCalls(outcome.scriptCalls());
        }
        if (operation.kind == Kind.WRITE) {
            onWritten.accept(outcome.version());
        }
        removeWaiter();
        if (outcome.database() >= 0) {
            database = outcome.database();
        }
        if (operation.ticket != 0) {
            closeTicket(operation, reply);
        } else if (!isClosed) {
            operation.done.accept(reply);
        }
        onReplied(operation.number);
    }

    private void onReplied(long number) {
        lastRepliedNumber = number;
        Runnable retry = afterNextReply;
        if (retry != null) {
            afterNextReply = null;
            retry.run();
        }
    }

    private void removeWaiter() {
        if (waiter != null) {
            node.blocked.remove(waiter);
            waiter = null;
        }
    }

    /// The writes in flight need not be awaited: they follow a rejected one, so they are rejected too.
    private void handOver() {
        removeWaiter();
        if (started.getLast().ticket != 0) {
            node.tickets.close(started.getLast().ticket, false);
        }
        List<SessionOperation> pending = Stream.concat(started.stream(), waiting.stream()).toList();
        pending.forEach(this::release);
        started.clear();
        waiting.clear();
        onMoved.accept(pending);
        onReplied(lastNumber);
    }

    /// Replies to the client. Elements that it does not receive return to their key.
    private void closeTicket(SessionOperation operation, Reply reply) {
        if (!isClosed
                && (reply instanceof Reply.Array
                        || reply instanceof Reply.Bulk
                        || reply instanceof Reply.MapOf)) {
            listener.deliver(
                    () -> operation.done.accept(reply),
                    isSent -> node.tickets.close(operation.ticket, isSent));
            return;
        }
        node.tickets.close(operation.ticket, false);
        if (!isClosed) {
            operation.done.accept(reply);
        }
    }

    private void release(SessionOperation operation) {
        bytes -= operation.bytes;
        node.buffers.release(operation.bytes);
    }

    private void dropWaiting() {
        waiting.forEach(this::release);
        waiting.clear();
    }

    boolean unblock(@Nullable Reply error) {
        if (waiter != null) {
            waiter.end(error);
        }
        return waiter != null;
    }

    void close() {
        isClosed = true;
        chain.abandon();
        if (started.peekLast() instanceof SessionOperation last
                && last.ticket != 0
                && last.outcome == null) {
            node.tickets.abandon(last.ticket);
        }
        advance();
    }
}
