package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome.Rejected;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The event loop's end of a subscription; the apply thread's is [QueueConsumerState].
final class ConsumerHandle implements QueueConsumer {

    private final QueueDispatcher dispatcher;
    private final QueueView queue;
    private final QueueConsumerState state;
    private final DeliveryListener listener;
    private final AtomicBoolean wakeupPending = new AtomicBoolean();

    /// It was cancelled while nobody led the group, or perhaps before it began.
    private volatile boolean cancelled;

    /// Deliveries that the listener was told of.
    private long receivedCount;

    /// `null`: it is new.
    private final @Nullable ResumeState resumeState;

    /// Whether it reads a stream from this node's copy, whoever leads.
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

    /// A reader of a stream, of which this node has a copy.
    static ConsumerHandle forStreamReplica(
            QueueDispatcher dispatcher,
            QueueView stream,
            ConsumerSpec spec,
            DeliveryListener listener,
            SessionOutbox outbox) {
        return new ConsumerHandle(dispatcher, stream, spec, listener, outbox, null, true);
    }

    /// What serves it; `null` if that is gone. Marks it for the turn. Apply thread.
    private @Nullable AbstractLeaderQueue servingQueue() {
        return readsReplica ? dispatcher.streamReplicas().markAndGet(queue.id()) : dispatcher.markAndGet(queue.id());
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

    /// Who has in hand what this consumer was given.
    DeliveryOwner owner() {
        return state;
    }

    void start() {
        Runnable reject =
                () -> {
                    if (!cancelled) {
                        Rejected rejection = dispatcher.inaccessibleRejection(queue);
                        execute(() -> listener.onRejected(this, rejection.reason(), rejection.message()));
                    }
                };
        if (readsReplica) {
            dispatcher.streamReplicas().startConsumer(state.spec.offset(), this::subscribe, reject);
        } else if (resumeState == null) {
            dispatcher.request(this::subscribe, reject);
        } else {
            dispatcher.requestResume(this::subscribe, reject);
        }
    }

    private void subscribe() {
        if (cancelled || state.outbox.isClosed()) {
            return;
        }
        AbstractLeaderQueue target = readsReplica ? dispatcher.streamReplicas().open(queue) : dispatcher.markAndGet(queue.id());
        if (target == null) {
            reject(QueueRejections.notFound(queue));
            return;
        }
        Rejected rejection = resumeState == null ? target.addConsumer(state) : target.resumeConsumer(state, resumeState);
        if (rejection != null) {
            reject(rejection);
        }
    }

    private void reject(Rejected rejection) {
        state.outbox.add(() -> listener.onRejected(this, rejection.reason(), rejection.message()));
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
    public long nextOffset() {
        return state.nextOffset;
    }

    @Override
    public void settle(long first, long last, Settlement settlement) {
        settle(settlement, target -> target.settle(state, first, last, settlement));
    }

    /// An acknowledgement for which no delivery waits has time until the next turn: to wake the apply thread for it costs as much as a message.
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
            // There may be no turns at this node: nobody waits for them.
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
                    // Told at the end of this turn, when the queue has given what it can.
                    state.outbox.add(then);
                    dispatcher.markForFlush(state.outbox);
                },
                () -> execute(then));
    }

    @Override
    public void cancel(Runnable done) {
        if (readsReplica) {
            // It may not have begun.
            cancelled = true;
            dispatcher.submit(() -> remove(done));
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
