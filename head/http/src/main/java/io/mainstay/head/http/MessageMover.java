package io.mainstay.head.http;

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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Moves messages from one queue to another, in their order, some at a time: they are taken, published to the target, and settled in the source when the target
/// has them durably. What the target does not confirm goes back to its place, and the move ends. A crash in between leaves a message in both queues,
/// and never in none.
///
/// No more are moved than were ready at the beginning, so that a target whose messages come back does not keep it going. Lives on one event loop, for
/// one request.
final class MessageMover {

    /// Messages in one call; who wants more calls again.
    static final int MAX_COUNT = 10_000;

    /// Bodies in one call, after which no further batch is begun: an answer comes in seconds.
    private static final long MAX_CALL_BYTES = 64L << 20;

    private static final int MAX_BATCH_MESSAGES = 200;

    /// Bodies that are in hand at a time, but for one that is larger itself.
    private static final long MAX_BATCH_BYTES = 4L << 20;

    private final AdminRequest request;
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

    private MessageMover(
            AdminRequest request, QueueSession session, QueueView source, QueueView target) {
        this.request = request;
        this.session = session;
        this.source = source;
        this.target = target;
    }

    static void start(
            AdminRequest request,
            QueueSession session,
            QueueView source,
            QueueView target,
            int limit) {
        MessageMover mover = new MessageMover(request, session, source, target);
        session.inspect(
                source,
                stats -> {
                    mover.ready = stats.ready();
                    mover.remaining = Math.min(limit, stats.ready());
                    mover.nextBatch();
                },
                rejected -> {
                    session.close();
                    MessagingCallSupport.respondRejected(request, rejected.reason(), rejected.message());
                });
    }

    private void nextBatch() {
        batch.clear();
        batchBytes = 0;
        // Nobody waits for the answer any more: what is moved so far stays so.
        boolean clientGone = request.http().response().closed();
        if (remaining == 0 || sourceEmpty || clientGone || !stopReason.isEmpty() || movedBytes >= MAX_CALL_BYTES) {
            finish();
        } else {
            fetchNext();
        }
    }

    private void fetchNext() {
        if (batch.size() < Math.min(MAX_BATCH_MESSAGES, remaining) && batchBytes < MAX_BATCH_BYTES && !sourceEmpty) {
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

    /// The message as it stands, for one queue and not for whoever else its exchange would reach.
    private static ComposedMessage copy(StoredMessage message) {
        MessageProperties properties = MessageJson.properties(message);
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

    /// Its time to live begins anew.
    private static long ttlMs(@Nullable String expiration) {
        // Whoever published it was held to a number.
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
            case FAILED -> requeue(delivery, "the target queue did not confirm a message, which may now be in both queues");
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
        session.close();
        AdminAuditLog.log(
                request.principal(),
                "moving messages from queue %s to %s".formatted(source.name(), target.name()),
                moved + " moved" + (stopReason.isEmpty() ? "" : ", then stopped: " + stopReason));
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("moved", moved);
        fields.put("ready", ready);
        fields.put("stopped", stopReason);
        request.respond(200, fields);
    }
}
