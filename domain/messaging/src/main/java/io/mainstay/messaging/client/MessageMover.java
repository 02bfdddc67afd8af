package io.mainstay.messaging.client;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Moves messages from one queue to another, in order and in batches. Each batch is one transaction. The move stops when the target is full or a commit fails.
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
    private long spaceMessages = Long.MAX_VALUE;
    private long spaceBytes = Long.MAX_VALUE;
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
        // The last batch may have made space for parked messages.
        sourceEmpty = false;
        if (remaining == 0
                || isCancelled.getAsBoolean()
                || !stopReason.isEmpty()
                || movedBytes >= MAX_CALL_BYTES) {
            finish();
        } else if (target.settings().overflow() == QueueSettings.Overflow.DROP_HEAD) {
            fetchNext();
        } else {
            session.inspect(
                    target,
                    this::onTargetInspected,
                    failure -> {
                        stopReason = failure.message();
                        finish();
                    });
        }
    }

    /// A batch that does not fit would fail as a whole.
    private void onTargetInspected(QueueStats stats) {
        QueueSettings limits = target.settings();
        spaceMessages =
                limits.maxLength() < 0
                        ? Long.MAX_VALUE
                        : limits.maxLength() - stats.ready() - stats.unacked();
        if (limits.maxBytes() >= 0) {
            spaceBytes = limits.maxBytes() - stats.bytes();
        }
        fetchNext();
    }

    private void fetchNext() {
        if (batch.size() < Math.min(Math.min(MAX_BATCH_MESSAGES, remaining), spaceMessages)
                && batchBytes < MAX_BATCH_BYTES
                && !sourceEmpty) {
            session.get(
                    source,
                    false,
                    Math.clamp(spaceBytes - batchBytes, 0, Integer.MAX_VALUE),
                    this::onFetched);
        } else if (batch.isEmpty()) {
            if (spaceMessages <= 0) {
                stopReason = "the target queue is full and rejects messages";
            }
            finish();
        } else {
            commit();
        }
    }

    private void onFetched(GetOutcome outcome) {
        switch (outcome) {
            case GetOutcome.Fetched(Delivery delivery, long readyLeft) -> {
                batch.add(delivery);
                batchBytes += delivery.message().bodyBytes();
            }
            case GetOutcome.TooLarge _ -> spaceMessages = 0;
            case GetOutcome.Empty none -> sourceEmpty = true;
            case GetOutcome.Failed(var reason, String message) -> {
                sourceEmpty = true;
                stopReason = message;
            }
        }
        fetchNext();
    }

    private void commit() {
        List<Transaction.PendingPublish> publishes = new ArrayList<>();
        List<PendingSettlement> acks = new ArrayList<>();
        for (Delivery delivery : batch) {
            publishes.add(
                    new Transaction.PendingPublish(
                            copy(delivery.message(), null), List.of(target)));
            acks.add(new PendingSettlement(source, null, delivery.sequence(), Settlement.ACK));
        }
        session.commit(new Transaction(publishes, acks), this::onCommitted);
    }

    /// Copies the message unchanged. It is published only to the target queue, not routed through
    /// its exchange.
    static ComposedMessage copy(StoredMessage message, @Nullable PublishId id) {
        MessageProperties properties = message.decodeProperties();
        byte[] body = new byte[message.bodyBytes()];
        message.body().get(body);
        return new ComposedMessage(
                message.exchange(),
                message.routingKey(),
                properties,
                body,
                ttlMs(properties.expiration()),
                id);
    }

    /// Returns the message's TTL, which restarts in the target queue.
    private static long ttlMs(@Nullable String expiration) {
        // The expiration was validated as a number when the message was published.
        return expiration == null ? -1 : Long.parseLong(expiration);
    }

    /// The end of the session requeues the messages of a failed commit.
    private void onCommitted(boolean success) {
        if (success) {
            moved += batch.size();
            remaining -= batch.size();
            movedBytes += batchBytes;
        } else {
            stopReason = "the last batch was not confirmed; a queue is full or unavailable";
        }
        nextBatch();
    }

    private void finish() {
        done.accept(new RequestClient.Moved(moved, ready, stopReason));
    }
}
