package io.mainstay.messaging.client;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.message.StoredMessage;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/// Appends messages to a queue in one transaction. It takes only as many as fit into the queue's
/// limits, so that it displaces no other message.
public final class QueueImporter {

    /// @param accepted the number of leading messages that the queue has stored, now or earlier
    /// @param duplicates those among them that it had stored earlier
    /// @param stopReason empty unless no message was accepted
    public record Imported(int accepted, long duplicates, String stopReason) {}

    private final QueueSession session;
    private final QueueView target;
    private final Consumer<Imported> done;

    QueueImporter(QueueSession session, QueueView target, Consumer<Imported> done) {
        this.session = session;
        this.target = target;
        this.done = done;
    }

    /// Validates the bytes of a [StoredMessage] from another node.
    ///
    /// @throws IllegalArgumentException if they are malformed
    public static ComposedMessage parse(ByteBuffer bytes, PublishId id) {
        try {
            ComposedMessage message = MessageMover.copy(new StoredMessage(bytes), id);
            if (message.ttlMs() < -1 || message.ttlMs() > ComposedMessage.MAX_TTL_MS) {
                throw new IllegalArgumentException("invalid expiration " + message.ttlMs());
            }
            return message;
        } catch (IndexOutOfBoundsException
                | IllegalStateException
                | NegativeArraySizeException malformed) {
            throw new IllegalArgumentException("malformed message", malformed);
        }
    }

    void start(List<ComposedMessage> messages) {
        session.inspect(
                target,
                before -> commit(leadingThatFit(messages, before), before),
                failure -> stop(failure.message()));
    }

    private List<ComposedMessage> leadingThatFit(List<ComposedMessage> messages, QueueStats stats) {
        if (target.type() == QueueView.Type.STREAM) {
            return messages;
        }
        QueueSettings limits = target.settings();
        long freeSlots =
                limits.maxLength() < 0
                        ? Long.MAX_VALUE
                        : limits.maxLength() - stats.ready() - stats.unacked();
        long freeBytes = limits.maxBytes() < 0 ? Long.MAX_VALUE : limits.maxBytes() - stats.bytes();
        int count = 0;
        for (; count < Math.min(messages.size(), freeSlots); count++) {
            freeBytes -= messages.get(count).bodyBytes();
            if (freeBytes < 0) {
                break;
            }
        }
        return messages.subList(0, count);
    }

    private void commit(List<ComposedMessage> messages, QueueStats before) {
        if (messages.isEmpty()) {
            stop("the queue is full; let consumers drain it, or raise its limit");
            return;
        }
        var publishes =
                messages.stream()
                        .map(
                                message ->
                                        new QueueSession.Transaction.PendingPublish(
                                                message, List.of(target)))
                        .toList();
        session.commit(
                new QueueSession.Transaction(publishes, List.of()),
                isCommitted -> {
                    if (isCommitted) {
                        report(messages.size(), before);
                    } else {
                        stop("the last batch was not confirmed; the queue is full or unavailable");
                    }
                });
    }

    private void report(int accepted, QueueStats before) {
        session.inspect(
                target,
                after ->
                        done.accept(
                                new Imported(
                                        accepted,
                                        Math.clamp(
                                                after.duplicates() - before.duplicates(),
                                                0,
                                                accepted),
                                        "")),
                failure -> stop(failure.message()));
    }

    private void stop(String reason) {
        done.accept(new Imported(0, 0, reason));
    }
}
