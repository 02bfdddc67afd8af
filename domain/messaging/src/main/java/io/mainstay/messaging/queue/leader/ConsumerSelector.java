package io.mainstay.messaging.queue.leader;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// Selects the consumer for a queue's next delivery: the highest priority first, then the least
/// recently served.
///
/// A consumer without capacity is parked until [#unpark], so a delivery checks few consumers
/// however many are blocked.
final class ConsumerSelector {

    private static final Comparator<QueueConsumerState> BY_PRIORITY =
            Comparator.comparingInt((QueueConsumerState consumer) -> consumer.spec.priority())
                    .reversed();

    /// All consumers, by priority and then in subscription order.
    private final TreeSet<QueueConsumerState> all =
            new TreeSet<>(BY_PRIORITY.thenComparingLong(consumer -> consumer.arrival));

    /// The consumers that may have capacity, by priority and then least recently served first.
    private final TreeSet<QueueConsumerState> candidates =
            new TreeSet<>(BY_PRIORITY.thenComparingLong(consumer -> consumer.lastServed));

    /// The consumers that asked to be the single active one, in the order of `all`.
    private final TreeSet<QueueConsumerState> claimants = new TreeSet<>(all.comparator());

    private long lastOrder;
    private int exclusiveCount;

    /// The most recent single active consumer.
    private @Nullable QueueConsumerState singleActive;

    /// A cancelled claimant that still has unacked messages, which no later message may overtake.
    private @Nullable QueueConsumerState leaving;

    void add(QueueConsumerState consumer) {
        add(consumer, lastOrder + 1);
    }

    /// Adds a consumer that resumes from an earlier leader or session. It keeps its place in the
    /// subscription order.
    ///
    /// @param arrival its previous place; if that is taken, the consumer goes last
    void add(QueueConsumerState consumer, long arrival) {
        consumer.arrival = arrival;
        lastOrder = Math.max(lastOrder, arrival);
        if (!all.add(consumer)) {
            consumer.arrival = ++lastOrder;
            all.add(consumer);
        }
        consumer.lastServed = ++lastOrder;
        candidates.add(consumer);
        if (consumer.spec.options().singleActive()) {
            claimants.add(consumer);
        }
        exclusiveCount += consumer.spec.exclusive() ? 1 : 0;
    }

    boolean remove(QueueConsumerState consumer) {
        if (singleActive == consumer) {
            singleActive = null;
            if (consumer.spec.options().singleActive() && consumer.unackedCount > 0) {
                leaving = consumer;
            }
        }
        if (!all.remove(consumer)) {
            return false;
        }
        candidates.remove(consumer);
        claimants.remove(consumer);
        exclusiveCount -= consumer.spec.exclusive() ? 1 : 0;
        return true;
    }

    int size() {
        return all.size();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    boolean hasExclusive() {
        return exclusiveCount > 0;
    }

    List<QueueConsumerState> toList() {
        return List.copyOf(all);
    }

    /// Called for a consumer that has unacked messages from an earlier leader.
    void onResumedWithUnacked(QueueConsumerState consumer) {
        if (singleActive == null) {
            singleActive = consumer;
        }
    }

    /// Returns whether only [#singleActive()] may receive messages.
    private boolean hasOneActive(boolean byQueueSetting) {
        if (leaving != null && leaving.unackedCount == 0) {
            leaving = null;
        }
        return byQueueSetting || !claimants.isEmpty() || leaving != null;
    }

    private @Nullable QueueConsumerState first() {
        return all.isEmpty() ? null : (claimants.isEmpty() ? all : claimants).first();
    }

    /// Returns the consumer that is, or is about to be, the single active one; `null` if all are active.
    @Nullable QueueConsumerState designated(boolean singleActive) {
        return singleActive || !claimants.isEmpty() ? first() : null;
    }

    /// Returns whether another consumer is, or is about to be, the single active one.
    boolean isOutranked(QueueConsumerState consumer, boolean singleActive) {
        return (singleActive || !claimants.isEmpty()) && first() != consumer;
    }

    /// Returns the single active consumer: the earliest one of the highest priority. Returns `null`
    /// while its predecessor still has unacked messages.
    private @Nullable QueueConsumerState singleActive() {
        if (leaving != null) {
            leaving.markBlocked();
            return null;
        }
        QueueConsumerState first = first();
        if (singleActive != first && singleActive != null && singleActive.unackedCount > 0) {
            singleActive.markBlocked();
            return null;
        }
        singleActive = first;
        return first;
    }

    /// Reserves capacity for a delivery on the next consumer that has some. Returns `null` if none
    /// has.
    @Nullable QueueConsumerState acquireNext(int bytes, boolean singleActive) {
        if (hasOneActive(singleActive)) {
            QueueConsumerState active = singleActive();
            return active != null && active.tryAcquire(bytes) ? active : null;
        }
        while (!candidates.isEmpty()) {
            QueueConsumerState consumer = candidates.first();
            if (consumer.tryAcquire(bytes)) {
                onServed(consumer);
                return consumer;
            }
            park(consumer);
        }
        return null;
    }

    /// Returns whether any consumer would accept a message, without reserving capacity. Parked
    /// consumers trigger an iteration when they regain capacity.
    boolean hasCapacity(boolean singleActive) {
        if (hasOneActive(singleActive)) {
            QueueConsumerState active = singleActive();
            return active != null && active.hasCapacity();
        }
        while (!candidates.isEmpty()) {
            if (candidates.first().hasCapacity()) {
                return true;
            }
            park(candidates.first());
        }
        return false;
    }

    /// Returns the consumers that may have capacity, in serving order.
    List<QueueConsumerState> eligible(boolean singleActive) {
        if (hasOneActive(singleActive)) {
            QueueConsumerState active = singleActive();
            return active == null ? List.of() : List.of(active);
        }
        return List.copyOf(candidates);
    }

    boolean isStandby(QueueConsumerState consumer, boolean singleActive) {
        return hasOneActive(singleActive) && singleActive() != consumer;
    }

    /// Makes an [eligible][#eligible] consumer the most recently served one.
    void moveToBack(QueueConsumerState consumer) {
        if (!consumer.parked) {
            onServed(consumer);
        }
    }

    private void park(QueueConsumerState consumer) {
        candidates.remove(consumer);
        consumer.parked = true;
    }

    private void onServed(QueueConsumerState consumer) {
        if (candidates.size() == 1) {
            consumer.lastServed = ++lastOrder;
        } else {
            candidates.remove(consumer);
            consumer.lastServed = ++lastOrder;
            candidates.add(consumer);
        }
    }

    /// Called when the consumer has settled a message or its window has opened.
    void unpark(QueueConsumerState consumer) {
        if (consumer.parked) {
            consumer.parked = false;
            if (all.contains(consumer)) {
                candidates.add(consumer);
            }
        }
    }
}
