package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.queue.leader.LocalQueueSession;

import org.jspecify.annotations.Nullable;

/// The leader's side of a remote consumer. Forwards the consumer's events to its node.
final class ServedConsumer implements DeliveryListener, RemoteDeliveryWindow.Listener {
    /// The time after which a grant is returned, because its message has gone to another consumer.
    private static final long GRANT_TIMEOUT_MS = 2_000;

    private final ServedSession session;
    private final long number;
    private final RemoteDeliveryWindow window;
    private @Nullable QueueConsumer consumer;
    private long deliveryCount;

    ServedConsumer(ServedSession session, long number, RemoteDeliveryBudget budget) {
        this.window = new RemoteDeliveryWindow(budget, this);
        this.session = session;
        this.number = number;
    }

    void attach(QueueConsumer local) {
        consumer = local;
    }

    QueueConsumer consumer() {
        return Check.present(consumer, "Remote consumer %d has not started", number);
    }

    RemoteDeliveryWindow window() {
        return window;
    }

    /// Called when the remote node has forwarded this many bytes to its client.
    void onCredit(long bytes) {
        if (window.addCredit(bytes)) {
            consumer().onWindowOpened();
        }
    }

    @Override
    public void onOffer(long offer, int bodyBytes) {
        session.executeAndFlush(
                () -> session.respond(new SessionResponse.Offer(number, offer, bodyBytes)));
    }

    @Override
    public void onRoom() {
        session.executeAndFlush(() -> consumer().onWindowOpened());
    }

    /// See [SessionRequest.Grant].
    void onGrant(long offer, DeferredTasks tasks) {
        if (window.onGranted(offer)) {
            consumer().onWindowOpened();
            tasks.runOrDefer(
                    () -> !window.hasUnusedGrant(offer), () -> withdraw(offer), GRANT_TIMEOUT_MS);
        }
    }

    private void withdraw(long offer) {
        if (window.withdraw(offer)) {
            session.executeAndFlush(
                    () -> session.respond(new SessionResponse.OfferWithdrawn(number, offer)));
            onRoom();
        }
    }

    /// See [SessionRequest.Flow].
    void onFlow(long limit, long drain) {
        consumer()
                .setCredit(
                        limit - deliveryCount,
                        drain == 0
                                ? null
                                : () ->
                                        session.respond(
                                                new SessionResponse.Drained(number, drain)));
    }

    @Override
    public void onSubscribed(QueueConsumer source) {
        session.respond(
                new SessionResponse.Subscribed(number, LocalQueueSession.resumePoint(source)));
    }

    @Override
    public void onStandbyChanged(QueueConsumer source) {
        session.respond(new SessionResponse.Standby(number, source.isStandby()));
    }

    @Override
    public void onRejected(QueueConsumer source, MessagingError reason, String message) {
        session.removeConsumer(number);
        session.respond(new SessionResponse.NotSubscribed(number, reason, message));
    }

    @Override
    public void onDelivery(QueueConsumer source, Delivery delivery) {
        deliveryCount++;
        session.respond(new SessionResponse.Delivered(number, delivery));
    }

    @Override
    public void onDeliveryBatchEnd() {
        // The session flushes the responses of an iteration together.
    }

    @Override
    public void onCancelled(QueueConsumer source, String reason) {
        session.removeConsumer(number);
        session.respond(new SessionResponse.Cancelled(number, reason));
    }

    /// The session reports this once for all its consumers.
    @Override
    public void onQueueUnavailable(QueueConsumer source, String reason) {}

    @Override
    public void onAckTimeout(QueueConsumer source, long sequence, long timeoutMs) {
        session.respond(new SessionResponse.TimedOut(number, sequence, timeoutMs));
    }
}
