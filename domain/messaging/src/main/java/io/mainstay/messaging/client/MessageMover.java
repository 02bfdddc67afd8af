package io.mainstay.messaging.client;

import io.mainstay.common.Check;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Moves messages out of a queue, in order and in batches. Each batch is one transaction. A move
/// never exceeds a target's length limit, so that a target that drops its oldest messages loses none.
///
/// A message that stays is held unacked until the end, and then released to its position without a
/// mark. Reads at most as many messages as were ready at the start, so that a target that routes them
/// back cannot cause an endless loop. One instance serves one request, on one event loop.
final class MessageMover {
    /// No new batch starts after this many body bytes, so that the response arrives within seconds.
    private static final long MAX_CALL_BYTES = 64L << 20;

    private static final int MAX_BATCH_MESSAGES = 200;

    /// Max body bytes in flight. A single larger message may exceed it.
    private static final long MAX_BATCH_BYTES = 4L << 20;

    private static final int MAX_HELD = 10_000;

    /// The capacity that is left in a target.
    private record Space(long messages, long bytes) {
        static final Space UNLIMITED = new Space(Long.MAX_VALUE, Long.MAX_VALUE);

        static Space of(QueueSettings limits, QueueStats stats) {
            long unacked =
                    limits.overflow() == QueueSettings.Overflow.DROP_HEAD ? 0 : stats.unacked();
            return new Space(
                    limits.maxLength() < 0
                            ? Long.MAX_VALUE
                            : limits.maxLength() - stats.ready() - unacked,
                    limits.maxBytes() < 0 ? Long.MAX_VALUE : limits.maxBytes() - stats.bytes());
        }
    }

    private final QueueSession session;
    private final MoveRequest request;
    private final BooleanSupplier isCancelled;
    private final Consumer<RequestClient.Moved> done;
    private final List<Transaction.PendingPublish> publishes = new ArrayList<>();
    private final List<PendingSettlement> acks = new ArrayList<>();

    /// By queue id, for the current batch. A batch that does not fit would fail as a whole.
    private final Map<Long, Space> spaces = new HashMap<>();

    /// The ids of the targets that get no further message, so that the order is kept.
    private final Set<Long> fullTargets = new HashSet<>();

    /// The sequences of the fetched messages that are not part of a batch.
    private final Set<Long> held = new LinkedHashSet<>();

    private long batchBytes;
    private long readBytes;
    private long ready;
    private long unread;
    private long moved;
    private long skipped;
    private boolean isSourceEmpty;
    private String stopReason = "";

    MessageMover(
            QueueSession session,
            MoveRequest request,
            BooleanSupplier isCancelled,
            Consumer<RequestClient.Moved> done) {
        this.session = session;
        this.request = request;
        this.isCancelled = isCancelled;
        this.done = done;
    }

    /// @param maxRead the number of messages at the head of the queue that may be read
    void start(long readyNow, long maxRead) {
        ready = readyNow;
        unread = maxRead;
        fetchNext();
    }

    private void fetchNext() {
        boolean hasMore =
                unread > 0
                        && moved + acks.size() < request.limit()
                        && held.size() < MAX_HELD
                        && !isSourceEmpty
                        && stopReason.isEmpty();
        if (acks.isEmpty()
                && (!hasMore || isCancelled.getAsBoolean() || readBytes >= MAX_CALL_BYTES)) {
            // Another request would skip the same messages.
            if (moved == 0
                    && skipped > 0
                    && unread > 0
                    && !isSourceEmpty
                    && stopReason.isEmpty()
                    && request.sequence() == null) {
                stopReason =
                        "too many messages at the head of the queue cannot be returned; move them to another queue first";
            }
            finish();
        } else if (hasMore && acks.size() < MAX_BATCH_MESSAGES && batchBytes < MAX_BATCH_BYTES) {
            session.get(request.source(), false, this::onFetched);
        } else {
            commit(this::fetchNext);
        }
    }

    private void onFetched(GetOutcome outcome) {
        switch (outcome) {
            case GetOutcome.Fetched(Delivery delivery, _) -> onDelivery(delivery);
            case GetOutcome.TooLarge unexpected ->
                    throw new Check.InvariantViolation("A get without a limit got " + unexpected);
            case GetOutcome.Empty _ -> {
                isSourceEmpty = true;
                fetchNext();
            }
            case GetOutcome.Failed failed -> stop(failed.message());
        }
    }

    private void onDelivery(Delivery delivery) {
        unread--;
        readBytes += delivery.message().bodyBytes();
        held.add(delivery.sequence());
        if (request.sequence() instanceof Long selected && selected != delivery.sequence()) {
            fetchNext();
        } else if (request.targetOf(delivery.message()) instanceof MoveRequest.Target target
                && !fullTargets.contains(target.queue().id())) {
            withSpace(delivery, target);
        } else {
            skipped++;
            fetchNext();
        }
    }

    private void withSpace(Delivery delivery, MoveRequest.Target target) {
        QueueView queue = target.queue();
        if (queue.settings().messageTtlMs() == 0 && queue.settings().deadLetterExchange() == null) {
            refuse(queue, "the target queue has a message TTL of 0, and would drop the messages");
        } else if (queue.type() == QueueView.Type.STREAM
                || (queue.settings().maxLength() < 0 && queue.settings().maxBytes() < 0)) {
            add(delivery, target, Space.UNLIMITED);
        } else if (spaces.get(queue.id()) instanceof Space known) {
            add(delivery, target, known);
        } else {
            session.inspect(
                    queue,
                    stats -> add(delivery, target, Space.of(queue.settings(), stats)),
                    failure -> stop(failure.message()));
        }
    }

    private void add(Delivery delivery, MoveRequest.Target target, Space space) {
        StoredMessage message = delivery.message();
        if (space.messages > 0 && space.bytes >= message.bodyBytes()) {
            spaces.put(
                    target.queue().id(),
                    new Space(space.messages - 1, space.bytes - message.bodyBytes()));
            held.remove(delivery.sequence());
            batchBytes += message.bodyBytes();
            publishes.add(
                    new Transaction.PendingPublish(
                            copy(message, target.exchange(), target.routingKey(), null),
                            List.of(target.queue())));
            acks.add(
                    new PendingSettlement(
                            request.source(), null, delivery.sequence(), Settlement.ACK));
            fetchNext();
        } else if (!acks.isEmpty()) {
            // The target's consumers may make space meanwhile.
            commit(() -> withSpace(delivery, target));
        } else {
            refuse(target.queue(), "the target queue is full");
        }
    }

    private void refuse(QueueView target, String reason) {
        if (request.destination() instanceof MoveRequest.ToQueue) {
            stop(reason);
        } else {
            fullTargets.add(target.id());
            skipped++;
            fetchNext();
        }
    }

    private void stop(String reason) {
        stopReason = reason;
        fetchNext();
    }

    /// The end of the session requeues the messages of a failed commit.
    private void commit(Runnable then) {
        session.commit(
                new Transaction(List.copyOf(publishes), List.copyOf(acks)),
                isCommitted -> {
                    if (!isCommitted) {
                        stopReason =
                                "the last batch was not confirmed; a queue is full or unavailable";
                        finish();
                        return;
                    }
                    moved += acks.size();
                    publishes.clear();
                    acks.clear();
                    spaces.clear();
                    batchBytes = 0;
                    // The batch may have made space for parked messages.
                    isSourceEmpty = false;
                    then.run();
                });
    }

    /// Copies the message unchanged. It is published only to the target queue, not routed through
    /// its exchange.
    static ComposedMessage copy(StoredMessage message, @Nullable PublishId id) {
        return copy(message, message.exchange(), message.routingKey(), id);
    }

    private static ComposedMessage copy(
            StoredMessage message, String exchange, String routingKey, @Nullable PublishId id) {
        MessageProperties properties = message.decodeProperties();
        byte[] body = new byte[message.bodyBytes()];
        message.body().get(body);
        return new ComposedMessage(
                exchange, routingKey, properties, body, ttlMs(properties.expiration()), id);
    }

    /// Returns the message's TTL, which restarts in the target queue.
    private static long ttlMs(@Nullable String expiration) {
        // The expiration was validated as a number when the message was published.
        return expiration == null ? -1 : Long.parseLong(expiration);
    }

    private void finish() {
        if (!held.isEmpty()) {
            session.settleFetched(
                    request.source(),
                    held.stream().mapToLong(Long::longValue).toArray(),
                    Settlement.RELEASE);
        }
        done.accept(new RequestClient.Moved(moved, skipped, ready, stopReason));
    }
}
