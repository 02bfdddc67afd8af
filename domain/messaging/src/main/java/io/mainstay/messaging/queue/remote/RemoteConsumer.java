package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.DeliveryWindow;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.queue.leader.QueueRejections;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/// A consumer of a queue whose leader is another node. Event loop only.
///
/// Its delivery window is local. Deliveries that the window does not accept yet are buffered here,
/// up to one [RemoteDeliveryWindow]. The consumer tracks its unacked messages, so that settling a
/// range affects only those, and so that it keeps them after a failover.
final class RemoteConsumer implements QueueConsumer {

    private final LeaderChannel channel;
    private final Runnable onReleased;
    private final long number;
    private final QueueView queue;
    private final ConsumerSpec spec;
    private final DeliveryListener listener;

    /// Deliveries that the listener has received and not settled.
    private final ClientUnacked unacked;

    /// Deliveries that wait for capacity in the window.
    private final ArrayDeque<Delivery> buffered = new ArrayDeque<>();

    private final OfferedDelivery offered;

    /// Bytes forwarded to the client and not yet credited to the leader.
    private long forwardedBytes;

    private boolean needsFlush;
    private boolean subscribed;

    /// See [SessionResponse.Subscribed]. For a stream consumer, the offset after the last delivery.
    private long resumePoint;

    private boolean cancelled;
    private volatile long nextOffset = -1;
    private volatile boolean isStandby;

    /// The deliveries that the listener still accepts, if the consumer is credited.
    private long credit;

    /// The deliveries received since the last [#subscribe].
    private long receivedCount;

    /// Counts the calls of [#setCredit], to recognize an abandoned drain.
    private long creditEpoch;

    private @Nullable Runnable onDrained;
    private boolean isDrainedAtLeader;

    /// @param onReleased runs when the consumer is cancelled and has no unacked messages
    /// @param prior `null` for a new consumer
    RemoteConsumer(
            LeaderChannel channel,
            Runnable onReleased,
            long number,
            QueueView queue,
            ConsumerSpec spec,
            DeliveryListener listener,
            @Nullable PriorState prior) {
        this.channel = channel;
        this.onReleased = onReleased;
        this.number = number;
        this.queue = queue;
        this.spec = spec;
        this.listener = listener;
        this.offered = new OfferedDelivery(spec.window());
        this.unacked = prior == null ? new ClientUnacked() : prior.unacked;
        this.subscribed = prior != null;
        this.resumePoint = prior == null ? 0 : prior.resumePoint;
        this.cancelled = prior != null && prior.cancelled;
    }

    /// The state of a consumer that this node served locally before.
    ///
    /// @param resumePoint see [SessionResponse.Subscribed]
    record PriorState(ClientUnacked unacked, long resumePoint, boolean cancelled) {}

    RecentRejects rejects() {
        return unacked.rejects;
    }

    long number() {
        return number;
    }

    /// Returns whether the listener has been notified of the subscription.
    boolean isSubscribed() {
        return subscribed;
    }

    /// Returns whether the consumer resumes after its last delivery.
    private boolean hasPosition() {
        return queue.type() == QueueView.Type.STREAM || spec.options().browsing();
    }

    // --- from the leader -------------------------------------------------------------------------

    /// Subscribes, or resumes, on a leader that does not know this consumer yet.
    void subscribe() {
        isStandby = false;
        offered.clear();
        sendConsume();
        receivedCount = 0;
        if (creditEpoch > 0) {
            sendFlow();
        }
    }

    private void sendFlow() {
        isDrainedAtLeader = false;
        channel.send(
                new SessionRequest.Flow(
                        number,
                        receivedCount - buffered.size() + credit,
                        onDrained == null ? 0 : creditEpoch));
    }

    private void sendConsume() {
        if (!subscribed) {
            channel.send(new SessionRequest.Consume(number, queue.id(), spec, null));
            return;
        }
        forwardedBytes = 0;
        long waitingBytes = 0;
        for (Delivery delivery : buffered) {
            waitingBytes += RemoteDeliveryWindow.cost(delivery.message().bodyBytes());
            if (!spec.autoAck()) {
                unacked.add(delivery.sequence());
            }
        }
        long[] claimed = unacked.unackedRanges();
        buffered.forEach(delivery -> unacked.remove(delivery.sequence()));
        channel.send(
                new SessionRequest.Consume(
                        number,
                        queue.id(),
                        hasPosition() ? resumeSpec() : spec,
                        new SessionRequest.Resume(
                                resumePoint,
                                cancelled,
                                waitingBytes,
                                claimed,
                                unacked.recentAckRanges())));
    }

    private ConsumerSpec resumeSpec() {
        return new ConsumerSpec(
                spec.tag(),
                spec.autoAck(),
                spec.exclusive(),
                spec.prefetch(),
                spec.priority(),
                null,
                new StreamOffset.At(resumePoint),
                spec.options());
    }

    void onSubscribed(long leaderResumePoint) {
        if (!subscribed) {
            subscribed = true;
            resumePoint = leaderResumePoint;
            listener.onSubscribed(this);
        } else if (!hasPosition()) {
            resumePoint = leaderResumePoint;
        }
    }

    void onRejected(MessagingError reason, String message) {
        String why = message.isEmpty() ? QueueRejections.notFound(queue).message() : message;
        if (subscribed) {
            onCancelled(why);
        } else {
            listener.onRejected(this, reason, why);
        }
    }

    void onDelivered(Delivery delivery) {
        if (hasPosition()) {
            resumePoint = delivery.sequence() + 1;
        } else if (spec.autoAck()) {
            unacked.onDelivered(delivery.sequence(), true);
        }
        receivedCount++;
        buffered.add(delivery);
        forward();
    }

    /// Acks a message that the former, local leader delivered after the failover.
    void onAutoAckedByFormerLeader(long sequence) {
        unacked.add(sequence);
        settle(sequence, sequence, Settlement.ACK);
    }

    void onStandby(boolean standby) {
        isStandby = standby;
    }

    void onDrained(long drain) {
        isDrainedAtLeader |= drain == creditEpoch;
        forward();
    }

    void onOffer(long offer, int bodyBytes) {
        if (!cancelled) {
            offered.onOffer(offer, bodyBytes);
            forward();
        }
    }

    void onOfferWithdrawn(long offer) {
        offered.onWithdrawn(offer);
    }

    /// Called when no further delivery can arrive.
    void releaseOffer() {
        offered.clear();
    }

    void onAckTimeout(long sequence, long timeoutMs) {
        listener.onAckTimeout(this, sequence, timeoutMs);
    }

    void onCancelled(String reason) {
        offered.clear();
        buffered.clear();
        if (!cancelled) {
            listener.onCancelled(this, reason);
        }
    }

    void onBatchEnd() {
        sendCreditFrom(RemoteDeliveryWindow.CREDIT_BYTES);
        if (needsFlush) {
            needsFlush = false;
            listener.onDeliveryBatchEnd();
        }
    }

    private void forward() {
        for (Delivery next = buffered.peek(); next != null; next = buffered.peek()) {
            int bodyBytes = next.message().bodyBytes();
            if (!offered.tryUse(bodyBytes) && !tryAcquire(bodyBytes)) {
                return;
            }
            buffered.remove();
            forward(next);
        }
        long offer = offered.tryReserve();
        if (offer != OfferedDelivery.NONE) {
            channel.send(new SessionRequest.Grant(number, offer));
        }
        Runnable done = onDrained;
        if (done != null && isDrainedAtLeader) {
            onDrained = null;
            credit = 0;
            done.run();
        }
    }

    private boolean tryAcquire(int bodyBytes) {
        DeliveryWindow window = spec.window();
        return window == null
                || window.tryAcquire(bodyBytes)
                || (offered.yieldReservation() && window.tryAcquire(bodyBytes));
    }

    private void forward(Delivery delivery) {
        if (!spec.autoAck()) {
            unacked.add(delivery.sequence());
        }
        if (queue.type() == QueueView.Type.STREAM) {
            nextOffset = delivery.sequence() + 1;
        }
        needsFlush = true;
        credit--;
        listener.onDelivery(this, delivery);
        forwardedBytes += RemoteDeliveryWindow.cost(delivery.message().bodyBytes());
        sendCreditFrom(RemoteDeliveryWindow.SMALL_WINDOW_BYTES);
    }

    private void sendCreditFrom(long minBytes) {
        if (forwardedBytes >= minBytes) {

            channel.send(new SessionRequest.Credit(number, forwardedBytes));
            forwardedBytes = 0;
        }
    }

    // --- from the client -------------------------------------------------------------------------

    @Override
    public QueueView queue() {
        return queue;
    }

    @Override
    public boolean hasOptions() {
        return !spec.options().isNone();
    }

    @Override
    public boolean isStandby() {
        return isStandby;
    }

    @Override
    public long nextOffset() {
        return nextOffset;
    }

    /// Called when a transaction has settled or requeued the message.
    void onCommitted(long sequence) {
        unacked.remove(sequence);
        releaseIfDone();
    }

    private void releaseIfDone() {
        if (cancelled && unacked.isEmpty()) {
            onReleased.run();
        }
    }

    @Override
    public void settle(long first, long last, Settlement settlement) {
        settle(new long[] {first, last}, settlement);
    }

    @Override
    public void settle(long[] ranges, Settlement settlement) {
        long[] settled = unacked.settle(ranges, settlement);
        if (settled.length > 0) {
            channel.send(new SessionRequest.Settle(number, settlement, settled));
            releaseIfDone();
        }
    }

    @Override
    public void annotate(long sequence, FieldTable headers, Consumer<Result<Boolean>> done) {
        channel.call(
                call -> new SessionRequest.Annotate(call, number, sequence, headers),
                response ->
                        done.accept(
                                response instanceof SessionResponse.Rejected rejected
                                        ? new Result.Rejected<>(
                                                rejected.reason(), rejected.message())
                                        : new Result.Applied<>(
                                                queue.type() != QueueView.Type.STREAM)),
                () ->
                        done.accept(
                                new Result.Rejected<>(
                                        MessagingError.INACCESSIBLE,
                                        "Annotations may not be stored: the queue has no leader")));
    }

    @Override
    public void setCredit(long newCredit, @Nullable Runnable done) {
        credit = Math.min(newCredit, MAX_CREDIT);
        long epoch = ++creditEpoch;
        boolean waits =
                done != null
                        && channel.awaitPendingPublishes(
                                () -> {
                                    if (epoch == creditEpoch) {
                                        onDrained = done;
                                        sendFlow();
                                    }
                                });
        onDrained = waits ? null : done;
        sendFlow();
    }

    @Override
    public void onWindowOpened() {
        forward();
        onBatchEnd();
    }

    @Override
    public void claimWindowCredit(Runnable then) {
        onWindowOpened();
        then.run();
    }

    @Override
    public void cancel(Runnable done) {
        channel.call(
                call -> new SessionRequest.Cancel(call, number),
                response -> {
                    offered.clear();
                    drainBuffer();
                    cancelled = true;
                    releaseIfDone();
                    done.run();
                },
                () -> {
                    offered.clear();
                    buffered.clear();
                    cancelled = true;
                    releaseIfDone();
                    done.run();
                });
    }

    /// Requeues the buffered deliveries. With auto-ack they are already settled, so they must be
    /// forwarded instead.
    private void drainBuffer() {
        if (spec.autoAck()) {
            List.copyOf(buffered).forEach(this::forward);
            onBatchEnd();
        } else if (!buffered.isEmpty()) {
            long[] ranges = new long[2 * buffered.size()];
            int index = 0;
            for (Delivery delivery : buffered) {
                ranges[index++] = delivery.sequence();
                ranges[index++] = delivery.sequence();
            }
            channel.send(
                    new SessionRequest.Settle(
                            number,
                            hasOptions() ? Settlement.RELEASE : Settlement.REQUEUE,
                            ranges));
        }
        buffered.clear();
    }
}
