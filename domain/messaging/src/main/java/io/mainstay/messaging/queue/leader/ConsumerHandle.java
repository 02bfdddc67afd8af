package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A consumer's subscription to a queue, as its connection's event loop sees it.
/// [QueueConsumerState] is its counterpart on the raft group's apply thread.
final class ConsumerHandle implements QueueConsumer {

    private final QueueDispatcher dispatcher;
    private final QueueView queue;
    private final QueueConsumerState state;
    private final DeliveryListener listener;
    private final AtomicBoolean wakeupPending = new AtomicBoolean();

    /// Set if the consumer was cancelled while the group had no leader, or possibly before it
    /// started.
    private volatile boolean cancelled;

    /// The number of deliveries passed to the listener.
    private long receivedCount;

    /// Counts the calls of [#setCredit], to recognize an abandoned drain. Event loop only.
    private long creditEpoch;

    /// `null` for a new consumer.
    private final @Nullable ResumeState resumeState;

    /// Whether the consumer reads a stream from the local replica, regardless of the leader.
    private final boolean readsReplica;

    /// See [LocalQueueSession#resumePoint]. Event loop only.
    private long resumePoint;

    ConsumerHandle(
            QueueDispatcher dispatcher,
            QueueView queue,
            ConsumerSpec spec,
            DeliveryListener listener,
            SessionOutbox outbox,
            @Nullable ResumeState resumeState) {
        this(dispatcher, queue, spec, listener, outbox, resumeState, false);
    }

    private ConsumerHandle(
            QueueDispatcher dispatcher,
            QueueView queue,
            ConsumerSpec spec,
            DeliveryListener listener,
            SessionOutbox outbox,
            @Nullable ResumeState resumeState,
            boolean readsReplica) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.listener = listener;
        this.state = new QueueConsumerState(this, spec, listener, outbox);
        this.resumeState = resumeState;
        this.readsReplica = readsReplica;
    }

    /// Creates a consumer that reads a stream from the local replica.
    static ConsumerHandle forStreamReplica(
            QueueDispatcher dispatcher,
            QueueView stream,
            ConsumerSpec spec,
            DeliveryListener listener,
            SessionOutbox outbox) {
        return new ConsumerHandle(dispatcher, stream, spec, listener, outbox, null, true);
    }

    /// Returns the queue that serves this consumer and marks it dirty; `null` if it no longer
    /// exists. Apply thread only.
    private @Nullable AbstractLeaderQueue servingQueue() {
        return readsReplica
                ? dispatcher.streamReplicas().markAndGet(queue.id())
                : dispatcher.markAndGet(queue.id());
    }

    QueueConsumerState state() {
        return state;
    }

    long resumePoint() {
        return resumePoint;
    }

    void onSubscribed(long newResumePoint) {
        resumePoint = newResumePoint;
        listener.onSubscribed(this);
    }

    /// Returns the owner of this consumer's unacked messages.
    DeliveryOwner owner() {
        return state;
    }

    void start() {
        Runnable reject =
                () -> {
                    if (!cancelled) {
                        Rejected<?> rejection = dispatcher.inaccessibleRejection(queue);
                        execute(
                                () ->
                                        listener.onRejected(
                                                this,
                                                MessagingError.of(rejection.reason()),
                                                rejection.message()));
                    }
                };
        if (readsReplica) {
            dispatcher.streamReplicas().startConsumer(state.spec.offset(), this::subscribe, reject);
        } else if (startsAtStreamTail()) {
            // A deposed leader may lack messages that were confirmed before this subscription.
            dispatcher
                    .streamReplicas()
                    .whenCaughtUp(() -> dispatcher.request(this::subscribe, reject), reject);
        } else if (resumeState == null) {
            dispatcher.request(this::subscribe, reject);
        } else {
            dispatcher.requestResume(this::subscribe, reject);
        }
    }

    private boolean startsAtStreamTail() {
        return resumeState == null
                && queue.type() == QueueView.Type.STREAM
                && StreamReplicaManager.dependsOnTail(state.spec.offset());
    }

    private void subscribe() {
        if (cancelled || state.outbox.isClosed()) {
            return;
        }
        AbstractLeaderQueue target =
                readsReplica
                        ? dispatcher.streamReplicas().open(queue)
                        : dispatcher.markAndGet(queue.id());
        if (target == null) {
            reject(QueueRejections.notFound(queue));
            return;
        }
        Rejected<?> rejection =
                resumeState == null
                        ? target.addConsumer(state)
                        : target.resumeConsumer(state, resumeState);
        if (rejection != null) {
            reject(rejection);
        }
    }

    private void reject(Rejected<?> rejection) {
        state.outbox.add(
                () ->
                        listener.onRejected(
                                this, MessagingError.of(rejection.reason()), rejection.message()));
        dispatcher.markForFlush(state.outbox);
    }

    void onDelivered(Delivery delivery) {
        receivedCount++;
        listener.onDelivery(this, delivery);
    }

    @Override
    public QueueView queue() {
        return queue;
    }

    @Override
    public boolean hasOptions() {
        return state.hasOptions();
    }

    @Override
    public boolean isStandby() {
        return state.isStandby();
    }

    @Override
    public long nextOffset() {
        return state.nextOffset;
    }

    @Override
    public void settle(long first, long last, Settlement settlement) {
        settle(settlement, target -> target.settle(state, first, last, settlement));
    }

    /// Defers an ack to the next iteration unless a delivery waits for it. Waking the apply thread
    /// costs as much as handling a message.
    private void settle(Settlement settlement, Consumer<AbstractLeaderQueue> work) {
        long received = receivedCount;
        dispatcher.submitLazily(
                () -> {
                    AbstractLeaderQueue target = servingQueue();
                    state.onDeliveriesReceived(received);
                    if (target != null) {
                        work.accept(target);
                    }
                });
        if (settlement != Settlement.ACK || state.isBlocked()) {
            dispatcher.schedule();
        }
    }

    @Override
    public void settle(long[] ranges, Settlement settlement) {
        settle(
                settlement,
                target -> {
                    for (int i = 0; i < ranges.length; i += 2) {
                        target.settle(state, ranges[i], ranges[i + 1], settlement);
                    }
                });
    }

    @Override
    public void annotate(long sequence, FieldTable headers, Consumer<Result<Boolean>> done) {
        Consumer<Result<Boolean>> respond = result -> execute(() -> done.accept(result));
        if (queue.type() == QueueView.Type.STREAM) {
            respond.accept(new Result.Applied<>(false));
            return;
        }
        dispatcher.request(
                () -> {
                    if (servingQueue() instanceof LeaderQueue target
                            && target.ownerOf(sequence) == state) {
                        target.annotations.add(sequence, headers, respond);
                    } else {
                        respond.accept(
                                new Rejected<>(
                                        MessagingError.NOT_FOUND,
                                        "Annotations not stored: the message was requeued or deleted meanwhile"));
                    }
                },
                () ->
                        respond.accept(
                                new Rejected<>(
                                        MessagingError.INACCESSIBLE,
                                        dispatcher.inaccessibleRejection(queue).message())));
    }

    @Override
    public void setCredit(long credit, @Nullable Runnable onDrained) {
        long limit = receivedCount + Math.min(credit, MAX_CREDIT);
        long epoch = ++creditEpoch;
        if (onDrained == null) {
            submitLimit(limit, null);
            return;
        }
        Runnable drain =
                unlessReplaced(epoch, () -> submitLimit(limit, unlessReplaced(epoch, onDrained)));
        if (dispatcher.context().awaitPendingPublishes(queue.group(), () -> execute(drain))) {
            submitLimit(limit, null);
        } else {
            drain.run();
        }
    }

    private Runnable unlessReplaced(long epoch, Runnable work) {
        return () -> {
            if (epoch == creditEpoch) {
                work.run();
            }
        };
    }

    private void submitLimit(long limit, @Nullable Runnable onDrained) {
        dispatcher.submit(
                () -> {
                    state.setDeliveryLimit(limit, onDrained);
                    AbstractLeaderQueue target = servingQueue();
                    if (target != null) {
                        target.onWindowOpened(state);
                    }
                });
    }

    @Override
    public void onWindowOpened() {
        if (wakeupPending.compareAndSet(false, true)) {
            dispatcher.submit(
                    () -> {
                        wakeupPending.set(false);
                        AbstractLeaderQueue target = servingQueue();
                        if (target != null) {
                            target.onWindowOpened(state);
                        }
                    });
        }
    }

    @Override
    public void claimWindowCredit(Runnable then) {
        if (readsReplica) {
            // This node may be running no iterations, so do not wait for one.
            onWindowOpened();
            execute(then);
            return;
        }
        dispatcher.requestUrgent(
                () -> {
                    AbstractLeaderQueue target = dispatcher.markAndGet(queue.id());
                    if (target != null) {
                        target.onWindowOpened(state);
                    }
                    // Runs at the end of this iteration, after the queue has delivered what it can.
                    state.outbox.add(then);
                    dispatcher.markForFlush(state.outbox);
                },
                () -> execute(then));
    }

    @Override
    public void cancel(Runnable done) {
        if (readsReplica || startsAtStreamTail()) {
            // The subscription may not have started yet.
            cancelled = true;
        }
        if (readsReplica) {
            dispatcher.requestOnReplica(() -> remove(done), () -> execute(done));
            return;
        }
        dispatcher.requestTeardown(
                () -> remove(done),
                () -> {
                    cancelled = true;
                    execute(done);
                });
    }

    private void remove(Runnable done) {
        AbstractLeaderQueue target = servingQueue();
        if (target == null || target.removeConsumer(state, () -> execute(done))) {
            onCancelled(done);
        }
    }

    private void execute(Runnable event) {
        state.outbox.execute(event);
    }

    private void onCancelled(Runnable done) {
        state.outbox.add(done);
        dispatcher.markForFlush(state.outbox);
    }
}
