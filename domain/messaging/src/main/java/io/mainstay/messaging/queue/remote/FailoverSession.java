package io.mainstay.messaging.queue.remote;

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
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;
import io.mainstay.messaging.queue.leader.CommitResult;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalQueueSession;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The [LeaderSession] of a connection that was opened while only this node could lead the raft
/// group. It uses the local leader directly for as long as that remains the leader. Other nodes may
/// get replicas meanwhile. On the first leader change after that, the session switches to a
/// [RemoteQueueSession], transparently to its client.
///
/// Event loop only, except for [#onLeaderElected].
final class FailoverSession implements LeaderSession, FailoverConsumer.Owner {

    /// Sessions are processed in creation order.
    static final Comparator<FailoverSession> CREATION_ORDER =
            Comparator.comparingLong(session -> session.number);

    private final long number;
    private final RemoteSessionManager manager;
    private final int group;
    private final LocalQueueSession local;
    private final Executor executor;
    private final BooleanSupplier isSingleNode;
    private final Set<FailoverConsumer> consumers = new LinkedHashSet<>();

    private final UnackedGets<InOrderUnacked> unackedGets;
    private final CommitSequencer commits;
    private FetchTimeoutListener fetchTimeouts = FetchTimeoutListener.NONE;

    /// Whether the session is registered to report to the next leader.
    private boolean registered;

    private boolean closed;

    /// `null` until the session has failed over.
    private @Nullable RemoteQueueSession remote;

    FailoverSession(
            RemoteSessionManager manager,
            int group,
            LocalQueueSession local,
            Executor executor,
            BooleanSupplier isSingleNode) {
        this.number = manager.nextId();
        this.manager = manager;
        this.group = group;
        this.local = local;
        this.executor = executor;
        this.isSingleNode = isSingleNode;
        this.unackedGets = new UnackedGets<>(manager::hasQueue, InOrderUnacked::new);
        this.commits = new CommitSequencer(this::send, manager::nextId, this::onCommitted);
    }

    private LeaderSession delegate() {
        RemoteQueueSession next = remote;
        return next == null ? local : next;
    }

    /// Fails over to the current leader, because this node is not the leader, permanently or for
    /// now.
    ///
    /// @return false if there is no other node
    private boolean tryFailOver() {
        if (remote == null && isSingleNode.getAsBoolean()) {
            return false;
        }
        failOver();
        return true;
    }

    private RemoteQueueSession failOver() {
        RemoteQueueSession next = remote;
        if (next == null) {
            RemoteQueueSession created = new RemoteQueueSession(manager, group, executor);
            created.setFetchTimeoutListener(fetchTimeouts);
            remote = created;
            next = created;
            unackedGets.forEach(
                    (queue, unacked) -> created.adoptUnacked(queue, unacked.toClientUnacked()));
            unackedGets.clear();
            consumers.forEach(consumer -> consumer.failOverTo(created));
            consumers.clear();
        }
        return next;
    }

    /// Called when a new term has begun, on whichever node. Any thread.
    ///
    /// @param done runs after the session's unacked messages were sent to the leader
    void onLeaderElected(int newTerm, Runnable done) {
        try {
            executor.execute(
                    () -> {
                        if (closed) {
                            done.run();
                        } else {
                            failOver().channel().onLeaderElected(newTerm, done);
                        }
                    });
        } catch (RejectedExecutionException e) {
            // The event loop has shut down and closed its connections.
            done.run();
        }
    }

    private void registerForFailover() {
        if (!registered) {
            registered = true;
            manager.add(group, this);
        }
    }

    /// Fails over the whole session.
    @Override
    public boolean tryFailOver(FailoverConsumer consumer) {
        return tryFailOver();
    }

    @Override
    public void release(FailoverConsumer consumer) {
        if (consumers.remove(consumer)
                && consumer.queue().type() != QueueView.Type.STREAM
                && !consumer.rejects().isEmpty()) {
            unackedGets.open(consumer.queue().id()).rejects().addAll(consumer.rejects());
        }
    }

    @Override
    public QueueConsumer consume(QueueView queue, ConsumerSpec spec, DeliveryListener listener) {
        RemoteQueueSession next = remote;
        if (next != null) {
            return next.consume(queue, spec, listener);
        }
        registerForFailover();
        FailoverConsumer consumer =
                new FailoverConsumer(
                        this,
                        wrapper -> local.consume(queue, spec, wrapper),
                        queue,
                        spec,
                        listener);
        consumers.add(consumer);
        return consumer;
    }

    @Override
    public boolean awaitsPendingPublishes() {
        return delegate().awaitsPendingPublishes();
    }

    @Override
    public void get(QueueView queue, boolean autoAck, int maxBodyBytes, Consumer<GetOutcome> done) {
        RemoteQueueSession next = remote;
        if (next != null) {
            next.get(queue, autoAck, maxBodyBytes, done);
            return;
        }
        local.get(
                queue,
                autoAck,
                maxBodyBytes,
                outcome -> onGetOutcome(queue, autoAck, maxBodyBytes, outcome, done));
    }

    private void onGetOutcome(
            QueueView queue,
            boolean autoAck,
            int maxBodyBytes,
            GetOutcome outcome,
            Consumer<GetOutcome> done) {
        boolean retry =
                switch (outcome) {
                    case GetOutcome.Failed(MessagingError reason, String _) ->
                            reason == MessagingError.INACCESSIBLE && tryFailOver();
                    // The new leader does not know of this delivery.
                    case GetOutcome.Fetched _ -> remote != null && !autoAck;
                    case GetOutcome.Empty _, GetOutcome.TooLarge _ -> false;
                };
        if (retry) {
            failOver().get(queue, autoAck, maxBodyBytes, done);
            return;
        }
        if (outcome instanceof GetOutcome.Fetched(Delivery delivery, long _)) {
            onFetched(queue, delivery.sequence(), autoAck);
        }
        done.accept(outcome);
    }

    private void onFetched(QueueView queue, long sequence, boolean autoAck) {
        RemoteQueueSession next = remote;
        if (next == null) {
            registerForFailover();
            unackedGets.open(queue.id()).onDelivered(sequence, autoAck);
        } else {
            next.onAutoAckedByFormerLeader(queue, sequence);
        }
    }

    @Override
    public void settleGot(QueueView queue, long[] sequences, Settlement settlement) {
        for (long sequence : sequences) {
            trackSettlement(queue, sequence, settlement);
        }
        delegate().settleGot(queue, sequences, settlement);
    }

    private void trackSettlement(QueueView queue, long sequence, Settlement settlement) {
        InOrderUnacked unacked = unackedGets.get(queue.id());
        if (unacked != null) {
            unacked.settle(sequence, sequence, settlement);
        }
    }

    @Override
    public void peek(
            QueueView queue,
            int max,
            long maxBytes,
            Consumer<List<Delivery>> done,
            Consumer<Rejected<?>> failed) {
        delegate()
                .peek(
                        queue,
                        max,
                        maxBytes,
                        done,
                        withFailover(
                                failed, next -> next.peek(queue, max, maxBytes, done, failed)));
    }

    /// Retries on the remote session if the request was rejected because this node is not the
    /// leader.
    private Consumer<Rejected<?>> withFailover(
            Consumer<Rejected<?>> failed, Consumer<RemoteQueueSession> retry) {
        if (remote != null) {
            return failed;
        }
        return rejection -> {
            if (rejection.reason() == MessagingError.INACCESSIBLE && tryFailOver()) {
                retry.accept(failOver());
            } else {
                failed.accept(rejection);
            }
        };
    }

    @Override
    public void purge(QueueView queue, Consumer<CountOutcome> done) {
        delegate().purge(queue, withCountFailover(done, next -> next.purge(queue, done)));
    }

    private Consumer<CountOutcome> withCountFailover(
            Consumer<CountOutcome> done, Consumer<RemoteQueueSession> retry) {
        if (remote != null) {
            return done;
        }
        return outcome -> {
            if (outcome instanceof CountOutcome.Rejected(MessagingError reason, String _)
                    && reason == MessagingError.INACCESSIBLE
                    && tryFailOver()) {
                retry.accept(failOver());
            } else {
                done.accept(outcome);
            }
        };
    }

    @Override
    public void inspect(QueueView queue, Consumer<QueueStats> done, Consumer<Rejected<?>> failed) {
        delegate()
                .inspect(
                        queue,
                        done,
                        withFailover(failed, next -> next.inspect(queue, done, failed)));
    }

    @Override
    public void checkDelete(
            QueueView queue, boolean ifUnused, boolean ifEmpty, Consumer<CountOutcome> done) {
        delegate()
                .checkDelete(
                        queue,
                        ifUnused,
                        ifEmpty,
                        withCountFailover(
                                done, next -> next.checkDelete(queue, ifUnused, ifEmpty, done)));
    }

    /// A single node has no next leader to retry on, so its commits need no numbers.
    @Override
    public void commit(
            List<TargetedMessage> messages,
            List<PendingSettlement> settles,
            Durability durability,
            @Nullable CommitRole role,
            Consumer<CommitResult> done) {
        if (remote == null && isSingleNode.getAsBoolean()) {
            List<PendingSettlement> unwrapped = unwrapConsumers(settles);
            if (!CommitRole.keepsDeliveries(role)) {
                settles.forEach(this::onCommitted);
            }
            local.commit(messages, unwrapped, durability, role, done);
        } else {
            commits.add(new CommitSequencer.Step(messages, settles, durability, role), done);
        }
    }

    /// A commit that is in flight during a leader change is retried on the new leader.
    private void send(
            CommitSequencer.Step step, Numbered numbered, Consumer<CommitResult> onResult) {
        if (closed) {
            execute(() -> onResult.accept(CommitResult.FAILED));
            return;
        }
        RemoteQueueSession next = remote;
        if (next != null) {
            next.commitTransport().send(step, numbered, onResult);
            return;
        }
        local.commit(
                step.messages(),
                unwrapConsumers(step.settles()),
                step.level(),
                step.role(),
                numbered,
                result ->
                        execute(
                                () ->
                                        onResult.accept(
                                                result == CommitResult.NOT_LEADER
                                                                && (closed || !tryFailOver())
                                                        ? CommitResult.FAILED
                                                        : result)));
    }

    private static List<PendingSettlement> unwrapConsumers(List<PendingSettlement> settles) {
        return settles.stream()
                .map(
                        item ->
                                item.consumer() instanceof FailoverConsumer consumer
                                        ? new PendingSettlement(
                                                item.queue(),
                                                consumer.delegate(),
                                                item.sequence(),
                                                item.settlement())
                                        : item)
                .toList();
    }

    /// Stops tracking the message. A transactional ack is either in the log or void, so it is not
    /// reported to the next leader.
    private void onCommitted(PendingSettlement item) {
        RemoteQueueSession next = remote;
        if (next != null) {
            next.onCommitted(item);
        } else if (item.consumer() instanceof FailoverConsumer consumer) {
            consumer.trackSettlement(item.sequence(), item.sequence(), Settlement.REQUEUE);
        } else {
            trackSettlement(item.queue(), item.sequence(), Settlement.REQUEUE);
        }
    }

    private void execute(Runnable event) {
        try {
            executor.execute(event);
        } catch (RejectedExecutionException e) {
            // The event loop has shut down and closed its connections.
        }
    }

    @Override
    public void close(Runnable done) {
        closed = true;
        if (registered) {
            manager.remove(group, this);
        }
        delegate().close(done);
    }

    @Override
    public void setFetchTimeoutListener(FetchTimeoutListener listener) {
        fetchTimeouts = listener;
        local.setFetchTimeoutListener(listener);
    }
}
