package io.mainstay.messaging.queue.leader;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// The consumers of a queue in the order in which they are served: higher priority first, among
/// equals the one that was served longest ago.
///
/// One that has no room is not asked again before [#unpark]: however many wait for room, a delivery
/// looks at few of them.
final class ConsumerSelector {

    private static final Comparator<QueueConsumerState> BY_PRIORITY =
            Comparator.comparingInt((QueueConsumerState consumer) -> consumer.spec.priority()).reversed();

    /// Of each priority in the order in which they came.
    private final TreeSet<QueueConsumerState> all =
            new TreeSet<>(BY_PRIORITY.thenComparingLong(consumer -> consumer.arrival));

    /// Those that may have room, of each priority the one that was served longest ago first.
    private final TreeSet<QueueConsumerState> candidates =
            new TreeSet<>(BY_PRIORITY.thenComparingLong(consumer -> consumer.lastServed));

    private long lastOrder;
    private int exclusiveCount;

    /// Who was served alone last.
    private @Nullable QueueConsumerState singleActive;

    void add(QueueConsumerState consumer) {
        add(consumer, lastOrder + 1);
    }

    /// One that was there before this leader, or under another session: it keeps its place among the others.
    ///
    /// @param arrival that it had; whoever comes too late for it is the last
    void add(QueueConsumerState consumer, long arrival) {
        consumer.arrival = arrival;
        lastOrder = Math.max(lastOrder, arrival);
        if (!all.add(consumer)) {
            consumer.arrival = ++lastOrder;
            all.add(consumer);
        }
        consumer.lastServed = ++lastOrder;
        candidates.add(consumer);
        exclusiveCount += consumer.spec.exclusive() ? 1 : 0;
    }

    boolean remove(QueueConsumerState consumer) {
        if (singleActive == consumer) {
            singleActive = null;
        }
        if (!all.remove(consumer)) {
            return false;
        }
        candidates.remove(consumer);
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

    /// It has something in hand that an earlier leader gave it.
    void onResumedWithUnacked(QueueConsumerState consumer) {
        if (singleActive == null) {
            singleActive = consumer;
        }
    }

    /// The one who is served alone: the first of the highest priority that came, as soon as the one before has nothing in hand; `null` until then.
    private @Nullable QueueConsumerState singleActive() {
        QueueConsumerState first = all.isEmpty() ? null : all.first();
        if (singleActive != first && singleActive != null && singleActive.unackedCount > 0) {
            singleActive.markBlocked();
            return null;
        }
        singleActive = first;
        return first;
    }

    /// Takes room for a delivery at the next consumer that has some; `null` if nobody has.
    @Nullable QueueConsumerState acquireNext(int bytes, boolean singleActive) {
        if (singleActive) {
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

    /// Whether somebody would take a message; takes nothing. Those who have no room ask again when they have some.
    boolean hasCapacity(boolean singleActive) {
        if (singleActive) {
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

    /// It settled something, or its window opened.
    void unpark(QueueConsumerState consumer) {
        if (consumer.parked) {
            consumer.parked = false;
            if (all.contains(consumer)) {
                candidates.add(consumer);
            }
        }
    }
}
