package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.DeliveryWindow;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.queue.leader.LocalQueueSession;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.Function;

/// A consumer that this node serves locally for as long as it can, and that then fails over to
/// another node. Its listener sees only this wrapper. Event loop only.
final class FailoverConsumer implements QueueConsumer, DeliveryListener {

    /// The session that owns the consumer.
    interface Owner {

        /// Called when this node cannot serve the consumer, permanently or for now. The owner
        /// [fails it over][#failOverTo].
        ///
        /// @return false if there is no other node
        boolean tryFailOver(FailoverConsumer consumer);

        /// Called when the consumer no longer needs to be tracked.
        void release(FailoverConsumer consumer);
    }

    private final Owner owner;
    private final QueueView queue;
    private final ConsumerSpec spec;
    private final DeliveryListener listener;
    private final InOrderUnacked unacked = new InOrderUnacked();

    /// The local or remote consumer that currently serves the subscription.
    private volatile QueueConsumer delegate;

    private boolean failedOver;
    private boolean subscribed;
    private boolean cancelled;

    /// The remaining credit and the pending drain, for the next delegate.
    private long credit;

    private @Nullable Runnable onDrained;

    /// See [LocalQueueSession#resumePoint]. For a stream consumer, the offset after the last
    /// delivery.
    private long resumePoint;

    /// @param subscribeLocally subscribes the given listener on this node
    FailoverConsumer(
            Owner owner,
            Function<DeliveryListener, QueueConsumer> subscribeLocally,
            QueueView queue,
            ConsumerSpec spec,
            DeliveryListener listener) {
        this.owner = owner;
        this.queue = queue;
        this.spec = spec;
        this.listener = listener;
        // Safe in the constructor: callbacks arrive later, on the event loop.
        this.delegate = subscribeLocally.apply(this);
    }

    RecentRejects rejects() {
        return unacked.rejects();
    }

    QueueConsumer delegate() {
        return delegate;
    }

    /// Resumes in the remote session, with the unacked messages.
    void failOverTo(RemoteQueueSession next) {
        failedOver = true;
        delegate =
                subscribed
                        ? next.consumeOnLeader(
                                queue,
                                spec,
                                this,
                                new RemoteConsumer.PriorState(
                                        unacked.toClientUnacked(), resumePoint, cancelled))
                        : next.consumeOnLeader(queue, spec, this, null);
        if (spec.options().credited()) {
            setCredit(credit, onDrained);
        }
    }

    /// Returns whether the consumer is cancelled and has no unacked messages.
    boolean isDone() {
        return cancelled && unacked.isEmpty();
    }

    /// Returns whether the consumer resumes after its last delivery.
    private boolean hasPosition() {
        return queue.type() == QueueView.Type.STREAM || spec.options().browsing();
    }

    // --- from the leader -------------------------------------------------------------------------

    @Override
    public void onSubscribed(QueueConsumer from) {
        if (from == delegate) {
            if (!failedOver) {
                subscribed = true;
                resumePoint = LocalQueueSession.resumePoint(from);
            }
            listener.onSubscribed(this);
        }
    }

    @Override
    public void onRejected(QueueConsumer from, MessagingError reason, String message) {
        if (from != delegate
                || !failedOver
                        && reason == MessagingError.INACCESSIBLE
                        && owner.tryFailOver(this)) {
            return;
        }
        owner.release(this);
        listener.onRejected(this, reason, message);
    }

    @Override
    public void onDelivery(QueueConsumer from, Delivery delivery) {
        if (from != delegate && (hasPosition() || !spec.autoAck())) {
            // A delivery from the former leader. The new leader does not know of it and redelivers
            // the message.
            DeliveryWindow window = spec.window();
            if (window != null) {
                window.release(delivery.message().bodyBytes());
            }
            return;
        }
        if (!failedOver) {
            if (hasPosition()) {
                resumePoint = delivery.sequence() + 1;
            }
            if (!spec.autoAck() || !hasPosition()) {
                unacked.onDelivered(delivery.sequence(), spec.autoAck());
            }
        }
        if (from != delegate && delegate instanceof RemoteConsumer next) {
            next.onAutoAckedByFormerLeader(delivery.sequence());
        }
        credit--;
        if (from != delegate && spec.options().credited()) {
            setCredit(credit, onDrained);
        }
        listener.onDelivery(this, delivery);
    }

    @Override
    public void onDeliveryBatchEnd() {
        listener.onDeliveryBatchEnd();
    }

    @Override
    public void onCancelled(QueueConsumer from, String reason) {
        if (from == delegate) {
            owner.release(this);
            listener.onCancelled(this, reason);
        }
    }

    @Override
    public void onQueueUnavailable(QueueConsumer from, String reason) {
        if (from == delegate && !owner.tryFailOver(this)) {
            owner.release(this);
            listener.onQueueUnavailable(this, reason);
        }
    }

    @Override
    public void onAckTimeout(QueueConsumer from, long sequence, long timeoutMs) {
        if (from == delegate) {
            listener.onAckTimeout(this, sequence, timeoutMs);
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
        return delegate.isStandby();
    }

    @Override
    public long nextOffset() {
        return delegate.nextOffset();
    }

    @Override
    public void settle(long first, long last, Settlement settlement) {
        trackSettlement(first, last, settlement);
        delegate.settle(first, last, settlement);
    }

    @Override
    public void settle(long[] ranges, Settlement settlement) {
        for (int i = 0; i < ranges.length; i += 2) {
            trackSettlement(ranges[i], ranges[i + 1], settlement);
        }
        delegate.settle(ranges, settlement);
    }

    /// Has no effect after a failover, because the remote consumer then tracks the unacked
    /// messages.
    void trackSettlement(long first, long last, Settlement settlement) {
        if (!failedOver) {
            unacked.settle(first, last, settlement);
            if (isDone()) {
                owner.release(this);
            }
        }
    }

    @Override
    public void setCredit(long newCredit, @Nullable Runnable done) {
        credit = newCredit;
        onDrained = done;
        QueueConsumer target = delegate;
        target.setCredit(newCredit, done == null ? null : () -> onDrained(target, done));
    }

    private void onDrained(QueueConsumer from, Runnable done) {
        if (from == delegate) {
            credit = 0;
            onDrained = null;
            done.run();
        }
    }

    @Override
    public void onWindowOpened() {
        delegate.onWindowOpened();
    }

    @Override
    public void claimWindowCredit(Runnable then) {
        delegate.claimWindowCredit(then);
    }

    @Override
    public void cancel(Runnable done) {
        cancelled = true;
        delegate.cancel(
                () -> {
                    if (!failedOver && isDone()) {
                        owner.release(this);
                    }
                    done.run();
                });
    }

    @Override
    public void annotate(long sequence, FieldTable headers, Consumer<Result<Boolean>> done) {
        boolean isLocal = !failedOver;
        delegate.annotate(
                sequence,
                headers,
                result -> {
                    if (isLocal
                            && result instanceof Result.Rejected<?> rejected
                            && (failedOver
                                    || (rejected.reason() == MessagingError.INACCESSIBLE
                                            && owner.tryFailOver(this)))) {
                        delegate.annotate(sequence, headers, done);
                    } else {
                        done.accept(result);
                    }
                });
    }
}
