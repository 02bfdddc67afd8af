package io.mainstay.messaging.service;

import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.QueueDetails;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/// Accumulates the queues' counters after each dispatch iteration, so that the counts of a deleted
/// queue are kept however briefly it existed. Thread-safe; the updates of one queue arrive in
/// order.
final class MessageCountAccumulator {

    private final Map<QueueView.Type, Sums> sums = new EnumMap<>(QueueView.Type.class);

    MessageCountAccumulator() {
        for (QueueView.Type type : QueueView.Type.values()) {
            sums.put(type, new Sums());
        }
    }

    private static final class Sums {
        final LongAdder published = new LongAdder();
        final LongAdder delivered = new LongAdder();
        final LongAdder acked = new LongAdder();
        final LongAdder redelivered = new LongAdder();
        final LongAdder duplicates = new LongAdder();
        final LongAdder deliveredNoAck = new LongAdder();
        final LongAdder got = new LongAdder();
        final LongAdder gotNoAck = new LongAdder();
        final LongAdder getEmpty = new LongAdder();

        MessageCounts snapshot() {
            return new MessageCounts(
                    published.sum(),
                    delivered.sum(),
                    acked.sum(),
                    redelivered.sum(),
                    duplicates.sum(),
                    deliveredNoAck.sum(),
                    got.sum(),
                    gotNoAck.sum(),
                    getEmpty.sum());
        }
    }

    /// @param type the queue's type
    /// @param previous the stats that the queue last reported
    void add(QueueView.Type type, QueueStats current, QueueStats previous) {
        Sums totals = Objects.requireNonNull(sums.get(type));
        add(totals.published, current.published(), previous.published());
        add(totals.delivered, current.delivered(), previous.delivered());
        add(totals.acked, current.acked(), previous.acked());
        add(totals.redelivered, current.redelivered(), previous.redelivered());
        add(totals.duplicates, current.duplicates(), previous.duplicates());
        QueueDetails details = current.details();
        QueueDetails previousDetails = previous.details();
        add(totals.deliveredNoAck, details.deliveredNoAck(), previousDetails.deliveredNoAck());
        add(totals.got, details.got(), previousDetails.got());
        add(totals.gotNoAck, details.gotNoAck(), previousDetails.gotNoAck());
        add(totals.getEmpty, details.getEmpty(), previousDetails.getEmpty());
    }

    /// A queue's counters restart from zero when it gets a new leader.
    private static void add(LongAdder sum, long current, long previous) {
        if (current != previous) {
            sum.add(current > previous ? current - previous : current);
        }
    }

    Map<QueueView.Type, MessageCounts> snapshot() {
        Map<QueueView.Type, MessageCounts> counts = new EnumMap<>(QueueView.Type.class);
        sums.forEach((type, typeSums) -> counts.put(type, typeSums.snapshot()));
        return counts;
    }
}
