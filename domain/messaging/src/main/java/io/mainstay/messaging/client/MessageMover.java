package io.mainstay.messaging.client;

import io.mainstay.common.Check;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Moves messages from one queue to another, in order and in batches. Each message is fetched,
/// published to the target, and acked in the source once the target has stored it durably. A
/// message that the target does not confirm is requeued at its original position, and the move
/// stops. A crash can leave a message in both queues, but never loses it.
///
/// Moves at most as many messages as were ready at the start, so that a target that routes them
/// back cannot cause an endless loop. One instance serves one request, on one event loop.
final class MessageMover {

    /// No new batch starts after this many body bytes, so that the response arrives within seconds.
    private static final long MAX_CALL_BYTES = 64L << 20;

    private static final int MAX_BATCH_MESSAGES = 200;

    /// Max body bytes in flight. A single larger message may exceed it.
    private static final long MAX_BATCH_BYTES = 4L << 20;

    private final BooleanSupplier isCancelled;
    private final Consumer<RequestClient.Moved> done;
    private final QueueSession session;
    private final QueueView source;
    private final QueueView target;
    private final List<Delivery> batch = new ArrayList<>();
    private long batchBytes;
    private long ready;
    private long remaining;
    private long moved;
    private long movedBytes;
    private int unconfirmed;
    private boolean sourceEmpty;
    private String stopReason = "";

    MessageMover(
            QueueSession session,
            QueueView source,
            QueueView target,
            BooleanSupplier isCancelled,
            Consumer<RequestClient.Moved> done) {
        this.isCancelled = isCancelled;
        this.done = done;
        this.session = session;
        this.source = source;
        this.target = target;
    }

    void start(long readyNow, int limit) {
        ready = readyNow;
        remaining = Math.min(limit, readyNow);
        nextBatch();
    }

    private void nextBatch() {
        batch.clear();
        batchBytes = 0;
        if (remaining == 0
                || sourceEmpty
                || isCancelled.getAsBoolean()
                || !stopReason.isEmpty()
                || movedBytes >= MAX_CALL_BYTES) {
            finish();
        } else {
            fetchNext();
        }
    }

    private void fetchNext() {
        if (batch.size() < Math.min(MAX_BATCH_MESSAGES, remaining)
                && batchBytes < MAX_BATCH_BYTES
                && !sourceEmpty) {
            session.get(source, false, this::onFetched);
        } else if (batch.isEmpty()) {
            finish();
        } else {
            publish();
        }
    }

    private void onFetched(GetOutcome outcome) {
        switch (outcome) {
            case GetOutcome.Fetched(Delivery delivery, long readyLeft) -> {
                batch.add(delivery);
                batchBytes += delivery.message().bodyBytes();
            }
            case GetOutcome.TooLarge unexpected ->
                    throw new Check.InvariantViolation("A get without a limit got " + unexpected);
            case GetOutcome.Empty none -> sourceEmpty = true;
            case GetOutcome.Failed(var reason, String message) -> {
                sourceEmpty = true;
                stopReason = message;
            }
        }
        fetchNext();
    }

    private void publish() {
        unconfirmed = batch.size();
        for (int i = 0; i < batch.size(); i++) {
            session.publish(copy(batch.get(i).message()), List.of(target), this::onPublished, i);
        }
        session.flush();
    }

    /// Copies the message unchanged. It is published only to the target queue, not routed through
    /// its exchange.
    private static ComposedMessage copy(StoredMessage message) {
        MessageProperties properties = message.decodeProperties();
        byte[] body = new byte[message.bodyBytes()];
        message.body().get(body);
        return new ComposedMessage(
                message.exchange(),
                message.routingKey(),
                properties,
                body,
                ttlMs(properties.expiration()),
                null);
    }

    /// Returns the message's TTL, which restarts in the target queue.
    private static long ttlMs(@Nullable String expiration) {
        // The expiration was validated as a number when the message was published.
        return expiration == null ? -1 : Long.parseLong(expiration);
    }

    private void onPublished(long index, PublishOutcome outcome) {
        Delivery delivery = batch.get((int) index);
        switch (outcome) {
            case CONFIRMED -> {
                session.settleFetched(source, delivery.sequence(), Settlement.ACK);
                moved++;
                remaining--;
                movedBytes += delivery.message().bodyBytes();
            }
            case REJECTED -> requeue(delivery, "the target queue is full and rejects messages");
            case FAILED ->
                    requeue(
                            delivery,
                            "the target queue did not confirm a message, which may now be in both queues");
        }
        unconfirmed--;
        if (unconfirmed == 0) {
            nextBatch();
        }
    }

    private void requeue(Delivery delivery, String reason) {
        session.settleFetched(source, delivery.sequence(), Settlement.REQUEUE);
        stopReason = reason;
    }

    private void finish() {
        done.accept(new RequestClient.Moved(moved, ready, stopReason));
    }
}
