package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.flow.ConsumerLagDetector;
import io.mainstay.messaging.queue.state.QueueEntry;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/// Delivers a queue's ready messages to its consumers and `basic.get` requests, then drops the
/// messages that have expired or overflow. Throttles the queue's publishers while its consumers
/// lag. Apply thread only.
final class QueueDeliveryLoop {

    /// Limits the deliveries per iteration, so that other queues are not starved.
    private static final int MAX_DELIVERIES_PER_ITERATION = 1_000;

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final ConsumerSelector consumers;
    private final PendingGets gets;
    private final QueueReadAhead readAhead;
    private final QueueExpiry expiry;
    private final QueueOverflow overflow;
    private final QueueCounters counters;
    private final DeliveryReservations reservations;
    private final ConsumerLagDetector lagDetector = new ConsumerLagDetector();
    private final BooleanSupplier demand = this::hasDemand;
    private @Nullable QueueScanner scanner;

    QueueDeliveryLoop(
            QueueDispatcher dispatcher,
            LeaderQueue queue,
            ConsumerSelector consumers,
            PendingGets gets,
            QueueReadAhead readAhead,
            QueueExpiry expiry,
            QueueOverflow overflow,
            QueueCounters counters) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.consumers = consumers;
        this.gets = gets;
        this.readAhead = readAhead;
        this.expiry = expiry;
        this.overflow = overflow;
        this.counters = counters;
        this.reservations = new DeliveryReservations(dispatcher, queue.view.id());
    }

    /// Returns `null` until [#openScanner] is called.
    @Nullable QueueScanner scanner() {
        return scanner;
    }

    QueueScanner openScanner() {
        if (scanner == null) {
            scanner = new QueueScanner(queue, consumers, readAhead, expiry, reservations);
        }
        return scanner;
    }

    private boolean isScanning() {
        return scanner != null && scanner.isActive();
    }

    /// Delivers as many messages as possible. Returns whether more work is ready at once.
    boolean deliver(ReadyMessages messages) {
        boolean more = scanner != null && scanner.deliver(messages);
        if (isScanning() && !more && !readAhead.isFetching()) {
            // Every consumer with capacity has seen the loaded messages.
            readAhead.evictLargeUnderPressure();
        }
        return deliverHeads(messages) || more;
    }

    private boolean deliverHeads(ReadyMessages messages) {
        int left = MAX_DELIVERIES_PER_ITERATION;
        boolean servesConsumers = !consumers.isEmpty() && !isScanning();
        // If no consumer has capacity, read nothing, so that such a queue uses no heap.
        boolean hasDemand = messages.count() == 0 || hasDemand();
        while (left > 0 && hasDemand && (!gets.isEmpty() || servesConsumers)) {
            long sequence = messages.peek();
            if (sequence == ReadyMessages.NONE) {
                gets.onQueueEmpty(() -> counters.recordEmptyGets(1));
                break;
            }
            if (readAhead.removeIfUnreadable(sequence)) {
                // The message stays in the queue, but this leader does not deliver it.
                messages.take(sequence);
                queue.markUnreadable(sequence);
                continue;
            }
            QueueEntry entry = queue.entry(sequence);
            // A new message is offered once, however short its TTL, so that a waiting consumer gets
            // it.
            if (messages.wasOffered(sequence) && expiry.isExpired(entry)) {
                if (!queue.expire(messages, sequence)) {
                    break;
                }
                left--;
                continue;
            }
            gets.rejectSmallerThan(entry.bodyBytes());
            ByteBuffer body =
                    reservations.ensureReserved(queue.state(), sequence)
                            ? readAhead.getOrFetch(sequence, entry, demand)
                            : null;
            if (body == null && !hasDemand()) {
                break;
            }
            if (body == null) {
                updateThrottle(messages);
                // Delivery resumes shortly. Do not expire messages now: they have a consumer.
                return false;
            }
            if (queue.filter != null && !queue.filter.mayDeliver(sequence, body, true)) {
                return false;
            }
            if (scanner != null && servesConsumers && scanner.activateIfGrouped(body)) {
                return true;
            }
            if (!deliverOne(messages, sequence, entry, body)) {
                break;
            }
            readAhead.evict(sequence);
            left--;
        }
        if (!readAhead.isEmpty() && !isScanning() && !hasDemand()) {
            readAhead.evictLargeUnderPressure();
        }
        boolean more = left == 0;
        if (left > 0) {
            messages.markAllOffered();
            more = overflow.dropHeads(messages);
        }
        more |= expiry.expireHeads(messages);
        updateThrottle(messages);
        return more;
    }

    /// Returns whether a consumer or a `basic.get` would accept a message now. Consumers without
    /// capacity trigger an iteration when they regain it.
    boolean hasDemand() {
        return !gets.isEmpty()
                || consumers.hasCapacity(queue.view.settings().singleActiveConsumer());
    }

    private void updateThrottle(ReadyMessages messages) {
        boolean lagging =
                lagDetector.update(
                                dispatcher.context().monotonicMs(),
                                messages.count(),
                                counters.acked())
                        && !consumers.isEmpty()
                        && !isScanning();
        dispatcher.context().throttledQueues().set(queue.view.id(), lagging);
    }

    private boolean deliverOne(
            ReadyMessages messages, long sequence, QueueEntry entry, ByteBuffer body) {
        boolean wasDelivered = messages.isRedelivered(sequence);
        int returns = queue.requeuer.returnCount(sequence);
        // Consumers come first: one of them would have the message had it arrived before the
        // basic.get.
        QueueConsumerState consumer =
                isScanning()
                        ? null
                        : consumers.acquireNext(
                                entry.bodyBytes(), queue.view.settings().singleActiveConsumer());
        if (consumer != null) {
            messages.take(sequence);
            StoredMessage message = queue.annotations.applyTo(sequence, new StoredMessage(body));
            queue.recordDelivery(consumer, sequence, consumer.spec.autoAck(), wasDelivered);
            consumer.deliver(new Delivery(sequence, wasDelivered, returns, message));
            dispatcher.markForFlush(consumer.outbox);
            return true;
        }
        PendingGets.Get get = gets.poll();
        if (get == null) {
            return false;
        }
        messages.take(sequence);
        Delivery delivery =
                new Delivery(
                        sequence,
                        wasDelivered,
                        returns,
                        queue.annotations.applyTo(sequence, new StoredMessage(body)));
        queue.recordDelivery(get.owner, sequence, get.autoAck, wasDelivered);
        if (queue.view.type() == QueueView.Type.CLASSIC) {
            // Matches RabbitMQ, where only quorum queues count expired messages that are not yet
            // removed.
            expiry.expireHeads(messages);
        }
        long left = messages.count();
        get.respond(new GetOutcome.Fetched(delivery, left));
        return true;
    }
}
