package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Delivers messages from anywhere in a queue, for selectors, message groups and browsers. Exists once the queue has had a consumer with [ConsumerOptions]. Apply thread only.
///
/// Each consumer moves its own [ScanCursor] over the whole backlog, so messages that it does not want never hide one that it does. Until a selector or a grouped message appears, the scanner serves only browsers, and [QueueDeliveryLoop] delivers from the head.
final class QueueScanner {
    private static final Logger LOG = LoggerFactory.getLogger(QueueScanner.class);

    /// Limit the work per iteration and per consumer's turn, in [QueueConsumerState#scanCost] units.
    private static final int ITERATION_BUDGET = 2_048;

    private static final int TURN_BUDGET = 128;
    private static final long WARNING_INTERVAL_MS = 60_000;

    final MessageGroups groups = new MessageGroups(this::rewindAll, this::isInactive);

    private final LeaderQueue queue;
    private final ConsumerSelector consumers;
    private final QueueReadAhead readAhead;
    private final QueueExpiry expiry;
    private final DeliveryReservations reservations;
    private final Map<QueueConsumerState, ScanCursor> cursors = new LinkedHashMap<>();

    /// The browsers' positions, the least recently served first.
    private final LinkedHashMap<QueueConsumerState, Long> browsers = new LinkedHashMap<>();

    private final Set<QueueConsumerState> draining = new LinkedHashSet<>();
    private int selectorCount;
    private int groupedCount;
    private boolean hasSeenGroup;
    private boolean rewound;
    private int budget;
    private long nextWarningMs;

    private enum Turn {
        PROGRESSED,
        /// Waits for a read or a reservation.
        WAITING,
        /// Has no capacity, or no message is left.
        FINISHED
    }

    QueueScanner(
            LeaderQueue queue,
            ConsumerSelector consumers,
            QueueReadAhead readAhead,
            QueueExpiry expiry,
            DeliveryReservations reservations) {
        this.queue = queue;
        this.consumers = consumers;
        this.readAhead = readAhead;
        this.expiry = expiry;
        this.reservations = reservations;
    }

    /// Returns whether the scanner serves all consumers.
    boolean isActive() {
        return selectorCount > 0 || hasSeenGroup;
    }

    /// Takes over the consumers if the head message needs a group's consumer.
    boolean activateIfGrouped(ByteBuffer head) {
        hasSeenGroup |=
                groupedCount > 0
                        && MessageGroups.keyOf(new StoredMessage(head)) != MessageGroups.NO_GROUP;
        return hasSeenGroup;
    }

    void addBrowser(QueueConsumerState browser, long position) {
        browsers.put(browser, position);
    }

    List<QueueConsumerState> browsers() {
        return List.copyOf(browsers.keySet());
    }

    void onConsumerAdded(QueueConsumerState consumer) {
        count(consumer, 1);
        groups.onConsumersChanged();
    }

    private boolean isInactive(QueueConsumerState consumer) {
        return !consumer.subscribed
                || consumers.isOutranked(consumer, queue.view.settings().singleActiveConsumer());
    }

    void onConsumerRemoved(QueueConsumerState consumer) {
        boolean hasScanned = cursors.remove(consumer) != null || browsers.containsKey(consumer);
        draining.remove(consumer);
        if (browsers.remove(consumer) == null) {
            count(consumer, -1);
            groups.onConsumersChanged();
        }
        hasSeenGroup &= groupedCount > 0;
        if (hasScanned && !isActive() && browsers.isEmpty()) {
            cursors.clear();
            readAhead.evictAll();
        }
    }

    private void count(QueueConsumerState consumer, int change) {
        selectorCount += consumer.hasSelector() ? change : 0;
        groupedCount += consumer.spec.options().grouped() ? change : 0;
    }

    void onRequeued(long sequence) {
        cursors.values().forEach(cursor -> cursor.onRequeued(sequence));
    }

    private void rewindAll() {
        cursors.values().forEach(ScanCursor::rewind);
        rewound = true;
    }

    /// Returns whether more work is ready at once.
    boolean deliver(ReadyMessages messages) {
        boolean more = false;
        if (!browsers.isEmpty()) {
            budget = ITERATION_BUDGET;
            for (QueueConsumerState browser : browsers()) {
                browse(browser, messages);
            }
            more = budget <= 0;
        }
        if (isActive() && messages.count() > 0) {
            budget = ITERATION_BUDGET;
            rewound = false;
            if (resolveGroups()) {
                serveConsumers(messages);
            }
            more |= budget <= 0 || rewound;
        }
        return more;
    }

    /// Returns whether the groups of all unacked messages are known.
    private boolean resolveGroups() {
        for (; budget > 0; budget--) {
            long sequence = groups.nextUnresolved(Long.MIN_VALUE);
            if (sequence == ReadyMessages.NONE) {
                return true;
            }
            StoredMessage message = null;
            if (queue.contains(sequence) && !readAhead.isUnreadable(sequence)) {
                message = readAhead.getOrScan(sequence, groups::nextUnresolved);
                if (message == null) {
                    return false;
                }
            }
            groups.resolve(sequence, message);
        }
        return false;
    }

    /// Serves the consumers of one priority in turns, and lower ones when those have finished.
    private void serveConsumers(ReadyMessages messages) {
        ArrayDeque<QueueConsumerState> remaining =
                new ArrayDeque<>(consumers.eligible(queue.view.settings().singleActiveConsumer()));
        ArrayDeque<QueueConsumerState> turns = new ArrayDeque<>();
        boolean waiting = false;
        while (!remaining.isEmpty() && !waiting && budget > 0) {
            int priority = remaining.getFirst().spec.priority();
            while (!remaining.isEmpty() && remaining.getFirst().spec.priority() == priority) {
                turns.add(remaining.remove());
            }
            while (!turns.isEmpty() && budget > 0) {
                QueueConsumerState consumer = turns.remove();
                Turn turn = takeTurn(consumer, messages);
                waiting |= turn == Turn.WAITING;
                if (turn == Turn.PROGRESSED) {
                    consumers.moveToBack(consumer);
                    turns.add(consumer);
                }
            }
        }
    }

    /// Delivers at most one message.
    private Turn takeTurn(QueueConsumerState consumer, ReadyMessages messages) {
        ScanCursor cursor = cursorOf(consumer);
        for (int end = budget - TURN_BUDGET; budget > end; budget--) {
            long sequence = cursor.peek(messages);
            if (sequence == ReadyMessages.NONE || !consumer.hasCapacity()) {
                return Turn.FINISHED;
            }
            if (isDeliverable(messages, sequence)) {
                StoredMessage message = readAhead.getOrScan(sequence, messages::nextFrom);
                if (message == null) {
                    return Turn.WAITING;
                }
                budget -= consumer.scanCost(message);
                long group =
                        consumer.spec.options().grouped()
                                ? MessageGroups.keyOf(message)
                                : MessageGroups.NO_GROUP;
                if (matches(consumer, messages, sequence, message)
                        && !groups.skipIfForeign(group, sequence, consumer)) {
                    return deliverOne(consumer, messages, sequence, message, group);
                }
            }
            cursor.advance(sequence);
        }
        return Turn.PROGRESSED;
    }

    private Turn deliverOne(
            QueueConsumerState consumer,
            ReadyMessages messages,
            long sequence,
            StoredMessage message,
            long group) {
        if (!messages.canTake(sequence)) {
            reportStall(consumer);
            return Turn.FINISHED;
        }
        if (!reservations.ensureReserved(queue.state(), sequence)
                || (queue.filter != null
                        && !queue.filter.mayDeliver(sequence, message.bytes(), false))) {
            return Turn.WAITING;
        }
        if (!consumer.tryAcquire(message.bodyBytes())) {
            return Turn.FINISHED;
        }
        Delivery delivery = toDelivery(messages, sequence, groups.markIfFirst(group, message));
        messages.take(sequence);
        readAhead.evict(sequence);
        queue.recordDelivery(consumer, sequence, consumer.spec.autoAck(), delivery.redelivered());
        consumer.deliver(delivery);
        if (group != MessageGroups.NO_GROUP) {
            groups.onDelivered(group, sequence, message, consumer);
        }
        return Turn.PROGRESSED;
    }

    private void reportStall(QueueConsumerState consumer) {
        consumer.completeDrain(queue.dispatcher);
        long now = queue.dispatcher.nowMs();
        if (now >= nextWarningMs) {
            nextWarningMs = now + WARNING_INTERVAL_MS;
            LOG.warn(
                    "Queue '{}' in vhost '{}': consumer '{}' is stalled behind {} separate runs of skipped messages. Consume or purge them, or give them a TTL",
                    queue.view.name(),
                    queue.view.vhost(),
                    consumer.spec.tag(),
                    ReadyMessages.MAX_SKIPPED_RUNS);
        }
    }

    private void browse(QueueConsumerState browser, ReadyMessages messages) {
        for (; budget > 0 && browser.hasCapacity(); budget--) {
            long sequence = nextFor(browser, messages);
            if (sequence == ReadyMessages.NONE) {
                return;
            }
            // Any other message is settled or being dead-lettered, which the log does not show yet.
            boolean isQueued =
                    queue.ownerOf(sequence) != null || messages.nextInLevel(sequence) == sequence;
            if (isQueued && isDeliverable(messages, sequence)) {
                StoredMessage message = readAhead.getOrScan(sequence, messages::nextStoredFrom);
                if (message == null) {
                    return;
                }
                budget -= browser.scanCost(message);
                if (matches(browser, messages, sequence, message)) {
                    if (!browser.tryAcquire(message.bodyBytes())) {
                        return;
                    }
                    browser.deliver(toDelivery(messages, sequence, message));
                    queue.dispatcher.markForFlush(browser.outbox);
                }
            }
            browsers.putLast(browser, sequence + 1);
        }
    }

    /// Expired and unreadable messages are removed when they reach the head.
    private boolean isDeliverable(ReadyMessages messages, long sequence) {
        return !readAhead.isUnreadable(sequence)
                && !(messages.wasOffered(sequence) && expiry.isExpired(queue.entry(sequence)));
    }

    private boolean matches(
            QueueConsumerState consumer,
            ReadyMessages messages,
            long sequence,
            StoredMessage message) {
        return !consumer.hasSelector()
                || consumer.matches(
                        message, toDelivery(messages, sequence, message).redeliveries());
    }

    private Delivery toDelivery(ReadyMessages messages, long sequence, StoredMessage message) {
        return new Delivery(
                sequence,
                queue.isRedelivered(messages, sequence),
                queue.requeuer.returnCount(sequence),
                queue.annotations.applyTo(sequence, message));
    }

    private ScanCursor cursorOf(QueueConsumerState consumer) {
        return cursors.computeIfAbsent(consumer, _ -> new ScanCursor());
    }

    /// Returns the next message that the consumer would be offered, or [ReadyMessages#NONE].
    private long nextFor(QueueConsumerState consumer, ReadyMessages messages) {
        Long position = browsers.get(consumer);
        if (position != null) {
            return messages.nextStoredFrom(position);
        }
        if (consumers.isStandby(consumer, queue.view.settings().singleActiveConsumer())) {
            return ReadyMessages.NONE;
        }
        return isActive() ? cursorOf(consumer).peek(messages) : messages.peek();
    }

    void onDrainRequested(QueueConsumerState consumer) {
        draining.add(consumer);
    }

    /// Ends the drains of consumers that can receive nothing more. A full window delays a drain.
    void completeDrains(@Nullable ReadyMessages messages) {
        if (draining.isEmpty()) {
            return;
        }
        for (QueueConsumerState consumer : draining) {
            if (messages == null
                    || !consumer.isWithinLimits()
                    || nextFor(consumer, messages) == ReadyMessages.NONE) {
                consumer.completeDrain(queue.dispatcher);
            }
        }
        draining.removeIf(consumer -> !consumer.isDraining());
    }
}
