package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.FetchTimeoutListener;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;
import io.mainstay.platform.DiscardReason;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// A [LeaderSession] for a raft group hosted on this node. Requests run in iterations of the
/// group's [QueueDispatcher].
public final class LocalQueueSession implements LeaderSession {

    private final QueueIngress ingress;
    private final QueueDispatcher dispatcher;
    private final Executor executor;
    private final SessionOutbox outbox;
    private final BasicGetOwner getOwner;

    /// @param ingress the ingress of the same raft group
    /// @param executor the connection's event loop
    public LocalQueueSession(QueueIngress ingress, QueueDispatcher dispatcher, Executor executor) {
        this(ingress, dispatcher, executor, false);
    }

    private LocalQueueSession(
            QueueIngress ingress,
            QueueDispatcher dispatcher,
            Executor executor,
            boolean exactSettlements) {
        this.ingress = ingress;
        this.dispatcher = dispatcher;
        this.executor = executor;
        this.outbox = new SessionOutbox(executor, exactSettlements);
        this.getOwner = new BasicGetOwner(outbox);
    }

    /// Creates a session for a client that can outlive this leader and settles only messages that
    /// it has received.
    public static LocalQueueSession resumable(
            QueueIngress ingress, QueueDispatcher dispatcher, Executor executor) {
        return new LocalQueueSession(ingress, dispatcher, executor, true);
    }

    /// See [SessionOutbox#probe].
    public void setProbe(Consumer<Runnable> probe) {
        outbox.probe = probe;
    }

    @Override
    public QueueConsumer consume(QueueView queue, ConsumerSpec spec, DeliveryListener listener) {
        ConsumerHandle handle = new ConsumerHandle(dispatcher, queue, spec, listener, outbox, null);
        handle.start();
        return handle;
    }

    // --- resuming -------------------------------------------------------------------------------

    /// Like [#consume], for a consumer that was subscribed before. It keeps its unacked messages,
    /// unless they were redelivered to another consumer.
    public QueueConsumer resume(
            QueueView queue,
            ConsumerSpec spec,
            DeliveryListener listener,
            ResumeState resumeState) {
        ConsumerHandle handle =
                new ConsumerHandle(dispatcher, queue, spec, listener, outbox, resumeState);
        handle.start();
        return handle;
    }

    /// Restores unacked messages that the client fetched with `basic.get`, from any leader.
    ///
    /// @param ranges pairs of first and last sequence
    /// @param previous an earlier session on this node that may own them, or `null`
    public void restoreUnacked(
            QueueView queue, long[] ranges, @Nullable LocalQueueSession previous) {
        BasicGetOwner previousOwner = previous == null ? null : previous.getOwner;
        dispatcher.requestResume(
                () -> {
                    AbstractLeaderQueue target = dispatcher.markAndGet(queue.id());
                    if (target != null && !outbox.isClosed()) {
                        target.restoreUnacked(getOwner, ranges, previousOwner);
                    }
                },
                () -> {});
    }

    /// Returns the value that the next leader needs to resume a consumer of this session: a stream
    /// consumer's start offset, or another consumer's place in the subscription order.
    public static long resumePoint(QueueConsumer consumer) {
        return ((ConsumerHandle) consumer).resumePoint();
    }

    @Override
    public boolean awaitsPendingPublishes() {
        return true;
    }

    @Override
    public void get(QueueView queue, boolean autoAck, int maxBodyBytes, Consumer<GetOutcome> done) {
        request(
                queue,
                target -> target.get(getOwner, autoAck, maxBodyBytes, done),
                rejection ->
                        done.accept(
                                new GetOutcome.Failed(
                                        MessagingError.of(rejection.reason()),
                                        rejection.message())));
    }

    @Override
    public void settleGot(QueueView queue, long[] sequences, Settlement settlement) {
        dispatcher.submit(
                () -> {
                    AbstractLeaderQueue target = dispatcher.markAndGet(queue.id());
                    if (target != null) {
                        for (long sequence : sequences) {
                            target.settle(getOwner, sequence, settlement);
                        }
                    }
                });
    }

    @Override
    public void peek(
            QueueView queue,
            int max,
            long maxBytes,
            Consumer<List<Delivery>> done,
            Consumer<Rejected<?>> failed) {
        request(
                queue,
                target -> new QueuePeek(dispatcher, target, outbox, done).start(max, maxBytes),
                rejection -> onRejected(rejection, () -> done.accept(List.of()), failed));
    }

    @Override
    public void purge(QueueView queue, Consumer<CountOutcome> done) {
        request(
                queue,
                target -> {
                    CountOutcome outcome = target.purge();
                    outbox.add(() -> done.accept(outcome));
                },
                rejection ->
                        done.accept(
                                new CountOutcome.Rejected(
                                        MessagingError.of(rejection.reason()),
                                        rejection.message())));
    }

    @Override
    public void inspect(QueueView queue, Consumer<QueueStats> done, Consumer<Rejected<?>> failed) {
        requestAfterForwarding(
                queue,
                target -> {
                    target.markUsed();
                    QueueStats stats = target.stats();
                    outbox.add(() -> done.accept(stats));
                },
                rejection -> onRejected(rejection, () -> done.accept(QueueStats.NONE), failed));
    }

    private void requestAfterForwarding(
            QueueView queue, Consumer<AbstractLeaderQueue> work, Consumer<Rejected<?>> rejection) {
        request(
                queue,
                target ->
                        target.afterForwarding(
                                () -> {
                                    work.accept(target);
                                    dispatcher.markForFlush(outbox);
                                }),
                rejection);
    }

    private void rejectDelete(LeaderQueue queue, Consumer<CountOutcome> done) {
        CountOutcome outcome =
                new CountOutcome.Rejected(
                        MessagingError.PRECONDITION_FAILED,
                        queue.displayName()
                                + " has dead letters for an unavailable queue; retry, or unbind that queue");
        outbox.add(() -> done.accept(outcome));
        dispatcher.markForFlush(outbox);
    }

    private static void onRejected(
            Rejected<?> rejection, Runnable onNotFound, Consumer<Rejected<?>> failed) {
        if (rejection.reason() == MessagingError.NOT_FOUND) {
            onNotFound.run();
        } else {
            failed.accept(rejection);
        }
    }

    @Override
    public void checkDelete(
            QueueView queue, boolean ifUnused, boolean ifEmpty, Consumer<CountOutcome> done) {
        checkDelete(queue, ifUnused, ifEmpty, null, done);
    }

    /// @param awaited the queue whose [DeletionBarrier] this request has passed
    private void checkDelete(
            QueueView queue,
            boolean ifUnused,
            boolean ifEmpty,
            @Nullable LeaderQueue awaited,
            Consumer<CountOutcome> done) {
        requestAfterForwarding(
                queue,
                target -> {
                    String problem = target.deleteBlocker(ifUnused, ifEmpty);
                    if (problem.isEmpty()
                            && target instanceof LeaderQueue source
                            && source != awaited) {
                        if (dispatcher.context().isDiskLow() && !ifEmpty) {
                            // The dead letters may wait for the space that this request frees.
                            source.recordDiscard(
                                    DiscardReason.DEAD_LETTER_DISK_FULL,
                                    source.deletionBarrier.pendingCount());
                        } else if (source.deletionBarrier.await(
                                () -> checkDelete(queue, ifUnused, ifEmpty, source, done),
                                () -> rejectDelete(source, done))) {
                            return;
                        }
                    }
                    CountOutcome outcome =
                            problem.isEmpty()
                                    ? new CountOutcome.Done(target.stats().ready())
                                    : new CountOutcome.Rejected(
                                            MessagingError.PRECONDITION_FAILED,
                                            target.displayName() + " " + problem);
                    outbox.add(() -> done.accept(outcome));
                },
                rejection ->
                        done.accept(
                                new CountOutcome.Rejected(
                                        MessagingError.of(rejection.reason()),
                                        rejection.message())));
    }

    @Override
    public void commit(
            List<TargetedMessage> messages,
            List<PendingSettlement> settles,
            Durability durability,
            @Nullable CommitRole role,
            Consumer<CommitResult> done) {
        commit(messages, settles, durability, role, null, done);
    }

    /// Commits a step of a transaction that is retried until it has a result.
    public void commit(
            List<TargetedMessage> messages,
            List<PendingSettlement> settles,
            Durability durability,
            @Nullable CommitRole role,
            @Nullable Numbered numbered,
            Consumer<CommitResult> done) {
        new QueueCommitStep(
                        dispatcher,
                        ingress,
                        getOwner,
                        messages,
                        settles,
                        durability,
                        role,
                        numbered,
                        done)
                .start();
    }

    /// Runs `work` on the dispatcher. Reports a rejection on the event loop instead if the queue no
    /// longer exists or has no leader.
    private void request(
            QueueView queue, Consumer<AbstractLeaderQueue> work, Consumer<Rejected<?>> rejection) {
        dispatcher.request(
                () -> {
                    if (outbox.isClosed()) {
                        return;
                    }
                    AbstractLeaderQueue target = dispatcher.markAndGet(queue.id());
                    if (target == null) {
                        outbox.add(() -> rejection.accept(QueueRejections.notFound(queue)));
                    } else {
                        work.accept(target);
                    }
                    dispatcher.markForFlush(outbox);
                },
                () -> execute(() -> rejection.accept(dispatcher.inaccessibleRejection(queue))));
    }

    private void execute(Runnable event) {
        try {
            executor.execute(event);
        } catch (RejectedExecutionException e) {
            // The event loop has shut down and closed its connections.
        }
    }

    /// Closes the session because its client has moved to another, or its node is out of contact.
    /// Pending requests are dropped.
    ///
    /// @param mayResume false if the client is known to be gone
    public void abandon(boolean mayResume) {
        outbox.mayResume = mayResume;
        outbox.close();
        close(() -> {});
    }

    @Override
    public void close(Runnable done) {
        CompletionCountdown countdown = new CompletionCountdown(done);
        dispatcher.requestTeardown(
                () -> {
                    dispatcher.closeSession(outbox, countdown);
                    countdown.countDown();
                },
                () -> {
                    outbox.close();
                    countdown.countDown();
                });
    }

    @Override
    public void setFetchTimeoutListener(FetchTimeoutListener listener) {
        getOwner.timeouts = listener;
    }
}
