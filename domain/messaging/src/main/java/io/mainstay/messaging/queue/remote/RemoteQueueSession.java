package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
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
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;
import io.mainstay.messaging.queue.leader.CommitResult;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.QueueDispatcher;
import io.mainstay.messaging.queue.leader.QueueRejections;
import io.mainstay.messaging.queue.leader.StreamReplicaSession;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/// A [LeaderSession] for a raft group whose leader is another node. After a failover, its consumers
/// resume on the new leader with their unacked messages. Streams are read locally if this node has
/// a replica.
final class RemoteQueueSession
        implements LeaderSession, LeaderChannel.Listener, FailoverConsumer.Owner {

    private final RemoteSessionManager manager;
    private final LeaderChannel channel;
    private final Map<Long, RemoteConsumer> consumers = new ConcurrentHashMap<>();
    private final AtomicLong lastConsumer = new AtomicLong();

    /// The consumers that received something in the current batch.
    private final Set<RemoteConsumer> notified = new LinkedHashSet<>();

    private final UnackedGets<ClientUnacked> unackedGets;
    private final RemoteCommitSender commitSender;
    private final CommitSequencer commits;
    private FetchTimeoutListener fetchTimeouts = FetchTimeoutListener.NONE;

    private final int group;
    private final Executor executor;

    /// Serves stream consumers; created for the first one. Event loop only.
    private @Nullable StreamReplicaSession replicaSession;

    RemoteQueueSession(RemoteSessionManager manager, int group, Executor executor) {
        this.manager = manager;
        this.group = group;
        this.executor = executor;
        this.unackedGets = new UnackedGets<>(manager::hasQueue, ClientUnacked::new);
        this.channel = new LeaderChannel(manager, group, executor, this);
        this.commitSender = new RemoteCommitSender(channel, manager);
        this.commits = new CommitSequencer(commitSender, manager::nextId, this::onCommitted);
    }

    LeaderChannel channel() {
        return channel;
    }

    /// Adopts `basic.get` messages that were fetched locally, before the channel was open.
    void adoptUnacked(long queue, ClientUnacked unacked) {
        unackedGets.put(queue, unacked);
    }

    /// Acks a message whose local `basic.get` completed after the failover.
    void onAutoAckedByFormerLeader(QueueView queue, long sequence) {
        unackedGets.open(queue.id()).add(sequence);
        settleGot(queue, new long[] {sequence}, Settlement.ACK);
    }

    // --- requests -------------------------------------------------------------------------------

    @Override
    public QueueConsumer consume(QueueView queue, ConsumerSpec spec, DeliveryListener listener) {
        StreamReplicaSession local =
                queue.type() == QueueView.Type.STREAM ? replicaSession() : null;
        return local == null
                ? consumeOnLeader(queue, spec, listener, null)
                : new FailoverConsumer(
                        this, reader -> local.read(queue, spec, reader), queue, spec, listener);
    }

    private @Nullable StreamReplicaSession replicaSession() {
        QueueDispatcher replica = manager.localReplica(group);
        if (replica == null) {
            return null;
        }
        if (replicaSession == null || replicaSession.isRemoved()) {
            replicaSession = new StreamReplicaSession(replica, executor);
        }
        return replicaSession;
    }

    /// The local replica cannot serve reads, so the consumer moves to the leader.
    @Override
    public boolean tryFailOver(FailoverConsumer reader) {
        reader.failOverTo(this);
        return true;
    }

    @Override
    public void release(FailoverConsumer reader) {}

    /// Like [#consume], but always on the leader.
    ///
    /// @param prior the state of a consumer that this node served locally before
    QueueConsumer consumeOnLeader(
            QueueView queue,
            ConsumerSpec spec,
            DeliveryListener listener,
            RemoteConsumer.@Nullable PriorState prior) {
        long number = lastConsumer.incrementAndGet();
        RemoteConsumer consumer =
                new RemoteConsumer(
                        channel, () -> forget(number), number, queue, spec, listener, prior);
        consumers.put(number, consumer);
        consumer.subscribe();
        return consumer;
    }

    /// Any thread.
    private void subscribe(RemoteConsumer consumer) {
        channel.execute(
                () -> {
                    if (consumers.containsKey(consumer.number()) && channel.isOpen()) {
                        consumer.subscribe();
                    }
                });
    }

    private void forget(long consumer) {
        if (consumers.remove(consumer) instanceof RemoteConsumer removed) {
            if (hasRejects(removed)) {
                unackedGets.open(removed.queue().id()).rejects.addAll(removed.rejects());
            }
            channel.send(new SessionRequest.Forget(consumer));
        }
    }

    /// Earlier publishes may still be in transit to the leader, or not sent yet.
    @Override
    public boolean awaitsPendingPublishes() {
        return false;
    }

    @Override
    public void get(QueueView queue, boolean autoAck, int maxBodyBytes, Consumer<GetOutcome> done) {
        boolean isLimited = maxBodyBytes != Integer.MAX_VALUE;
        call(
                queue,
                call ->
                        isLimited
                                ? new SessionRequest.GetUpTo(
                                        call, queue.id(), autoAck, maxBodyBytes)
                                : new SessionRequest.Get(call, queue.id(), autoAck),
                response ->
                        done.accept(
                                response instanceof SessionResponse.TooLarge(long _, int bodyBytes)
                                        ? new GetOutcome.TooLarge(bodyBytes)
                                        : toGetOutcome(
                                                queue, autoAck, (SessionResponse.Got) response)),
                rejected ->
                        done.accept(
                                new GetOutcome.Failed(
                                        MessagingError.of(rejected.reason()), rejected.message())));
    }

    private GetOutcome toGetOutcome(
            QueueView queue, boolean autoAck, SessionResponse.Got response) {
        Delivery delivery = response.delivery();
        if (delivery == null) {
            return new GetOutcome.Empty();
        }
        unackedGets.open(queue.id()).onDelivered(delivery.sequence(), autoAck);
        return new GetOutcome.Fetched(delivery, response.readyLeft());
    }

    @Override
    public void settleGot(QueueView queue, long[] sequences, Settlement settlement) {
        ClientUnacked unacked = unackedGets.get(queue.id());
        if (unacked != null) {
            long[] ranges = new long[2 * sequences.length];
            for (int i = 0; i < ranges.length; i++) {
                ranges[i] = sequences[i / 2];
            }
            unacked.settle(ranges, settlement);
            channel.send(new SessionRequest.SettleGot(queue.id(), settlement, sequences));
        }
    }

    @Override
    public void peek(
            QueueView queue,
            int max,
            long maxBytes,
            Consumer<List<Delivery>> done,
            Consumer<Rejected<?>> failed) {
        call(
                queue,
                call -> new SessionRequest.Peek(call, queue.id(), max, maxBytes),
                response -> done.accept(((SessionResponse.Peeked) response).deliveries()),
                failed);
    }

    @Override
    public void purge(QueueView queue, Consumer<CountOutcome> done) {
        callForCount(queue, call -> new SessionRequest.Purge(call, queue.id()), done);
    }

    @Override
    public void checkDelete(
            QueueView queue, boolean ifUnused, boolean ifEmpty, Consumer<CountOutcome> done) {
        callForCount(
                queue,
                call -> new SessionRequest.CheckDelete(call, queue.id(), ifUnused, ifEmpty),
                done);
    }

    private void callForCount(
            QueueView queue, LongFunction<SessionRequest> request, Consumer<CountOutcome> done) {
        call(
                queue,
                request,
                response ->
                        done.accept(
                                new CountOutcome.Done(
                                        ((SessionResponse.Counted) response).messages())),
                rejected ->
                        done.accept(
                                new CountOutcome.Rejected(
                                        MessagingError.of(rejected.reason()), rejected.message())));
    }

    @Override
    public void inspect(QueueView queue, Consumer<QueueStats> done, Consumer<Rejected<?>> failed) {
        call(
                queue,
                call -> new SessionRequest.Inspect(call, queue.id()),
                response -> done.accept(((SessionResponse.Stats) response).stats()),
                failed);
    }

    private void call(
            QueueView queue,
            LongFunction<SessionRequest> request,
            Consumer<SessionResponse.CallResponse> done,
            Consumer<Rejected<?>> rejected) {
        channel.call(
                request,
                response -> {
                    if (!(response
                            instanceof
                            SessionResponse.Rejected(
                                    long _,
                                    MessagingError reason,
                                    String message))) {
                        done.accept(response);
                    } else if (reason != MessagingError.NOT_FOUND
                            || !manager.retryIfQueueExists(
                                    queue.id(), () -> call(queue, request, done, rejected))) {
                        rejected.accept(
                                message.isEmpty()
                                        ? QueueRejections.notFound(queue)
                                        : new Rejected<>(reason, message));
                    }
                },
                () -> rejected.accept(QueueRejections.unreachable(queue)));
    }

    @Override
    public void commit(
            List<TargetedMessage> messages,
            List<PendingSettlement> settles,
            Durability durability,
            @Nullable CommitRole role,
            Consumer<CommitResult> done) {
        commits.add(new CommitSequencer.Step(messages, settles, durability, role), done);
    }

    /// Returns the transport, for a caller that numbers its transactions itself.
    CommitSequencer.Transport commitTransport() {
        return commitSender;
    }

    /// Called when a transaction has settled or requeued the message.
    void onCommitted(PendingSettlement settled) {
        QueueConsumer source = settled.consumer();
        if (RemoteCommitSender.unwrap(source) instanceof RemoteConsumer consumer) {
            consumer.onCommitted(settled.sequence());
        } else if (source != null) {
            // The consumer reads a stream from the local replica, so the leader does not know it.
            source.settle(settled.sequence(), settled.sequence(), settled.settlement());
        } else {
            ClientUnacked unacked = unackedGets.get(settled.queue().id());
            if (unacked != null) {
                unacked.remove(settled.sequence());
            }
        }
    }

    @Override
    public void close(Runnable closed) {
        Runnable done =
                () -> {
                    consumers.values().forEach(RemoteConsumer::releaseOffer);
                    closed.run();
                };
        if (replicaSession != null) {
            replicaSession.close();
        }
        if (!channel.isOpen()) {
            channel.abandon();
            done.run();
            return;
        }
        channel.callOnce(
                SessionRequest.Close::new,
                response -> {
                    channel.close();
                    done.run();
                },
                () -> {
                    channel.abandon();
                    done.run();
                });
    }

    // --- responses ------------------------------------------------------------------------------

    @Override
    public void onOpened() {
        consumers.values().forEach(RemoteConsumer::subscribe);
        consumers.values().stream()
                .filter(RemoteQueueSession::hasRejects)
                .forEach(each -> each.rejects().repeat(each.queue().id(), channel::send));
        unackedGets.forEach(
                (queue, unacked) -> {
                    unacked.rejects.repeat(queue, channel::send);
                    if (!unacked.isEmpty()) {
                        channel.send(
                                new SessionRequest.RestoreUnacked(queue, unacked.unackedRanges()));
                    }
                    long[] acknowledged = unacked.recentAckRanges();
                    if (acknowledged.length > 0) {
                        channel.send(
                                new SessionRequest.SettleGot(
                                        queue, Settlement.ACK, expandRanges(acknowledged)));
                    }
                });
    }

    private static boolean hasRejects(RemoteConsumer consumer) {
        return consumer.queue().type() != QueueView.Type.STREAM && !consumer.rejects().isEmpty();
    }

    static long[] expandRanges(long[] ranges) {
        LongStream.Builder all = LongStream.builder();
        for (int i = 0; i < ranges.length; i += 2) {
            LongStream.rangeClosed(ranges[i], ranges[i + 1]).forEach(all);
        }
        return all.build().toArray();
    }

    @Override
    public void onResponse(SessionResponse response) {
        switch (response) {
            case SessionResponse.Subscribed(long number, long resumePoint) ->
                    dispatch(number, consumer -> consumer.onSubscribed(resumePoint));
            case SessionResponse.NotSubscribed(
                            long number,
                            MessagingError reason,
                            String message) -> {
                RemoteConsumer rejected = consumers.get(number);
                if (rejected != null
                        && (reason != MessagingError.NOT_FOUND
                                || !manager.retryIfQueueExists(
                                        rejected.queue().id(), () -> subscribe(rejected)))) {
                    consumers.remove(number);
                    rejected.onRejected(reason, message);
                }
            }
            case SessionResponse.Delivered(long number, Delivery delivery) ->
                    dispatch(number, consumer -> consumer.onDelivered(delivery));
            case SessionResponse.Cancelled(long number, String why) -> {
                RemoteConsumer cancelled = consumers.remove(number);
                if (cancelled != null) {
                    cancelled.onCancelled(why);
                }
            }
            case SessionResponse.Offer(long number, long offer, int bodyBytes) ->
                    dispatch(number, consumer -> consumer.onOffer(offer, bodyBytes));
            case SessionResponse.OfferWithdrawn(long number, long offer) ->
                    dispatch(number, consumer -> consumer.onOfferWithdrawn(offer));
            case SessionResponse.Standby(long number, boolean isStandby) ->
                    dispatch(number, consumer -> consumer.onStandby(isStandby));
            case SessionResponse.Drained(long number, long drain) ->
                    dispatch(number, consumer -> consumer.onDrained(drain));
            case SessionResponse.TimedOut(long number, long sequence, long timeoutMs)
                    when number < 0 ->
                    fetchTimeouts.onFetchTimeout(-number, sequence, timeoutMs);
            case SessionResponse.TimedOut(long number, long sequence, long timeoutMs) ->
                    dispatch(number, consumer -> consumer.onAckTimeout(sequence, timeoutMs));
            case SessionResponse.NotLeader _,
                    SessionResponse.Proposed _,
                    SessionResponse.CallResponse _ ->
                    throw new Check.InvariantViolation(
                            "Unexpected response for a queue session: " + response);
        }
    }

    private void dispatch(long number, Consumer<RemoteConsumer> event) {
        RemoteConsumer consumer = consumers.get(number);
        if (consumer != null) {
            event.accept(consumer);
            notified.add(consumer);
        }
    }

    @Override
    public void onBatchEnd() {
        notified.forEach(RemoteConsumer::onBatchEnd);
        notified.clear();
    }

    /// Rejects pending subscriptions. Established consumers wait for as long as their queue exists.
    @Override
    public void onLeaderTimeout() {
        consumers.forEach(
                (number, consumer) -> {
                    if (!consumer.isSubscribed() && consumers.remove(number) != null) {
                        Rejected<?> reason = QueueRejections.unreachable(consumer.queue());
                        consumer.onRejected(MessagingError.of(reason.reason()), reason.message());
                    } else if (!manager.hasQueue(consumer.queue().id())
                            && consumers.remove(number) != null) {
                        consumer.onCancelled(QueueRejections.notFound(consumer.queue()).message());
                    }
                });
    }

    @Override
    public void setFetchTimeoutListener(FetchTimeoutListener listener) {
        fetchTimeouts = listener;
    }
}
