package io.mainstay.messaging.api;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/// Counts client traffic since the process started, for monitoring. The protocol listeners update
/// these counters; queues have their own, see [QueueStats]. Callers on a hot path accumulate
/// locally and add once per event-loop iteration. Thread-safe.
public final class TrafficCounters {

    /// The upper bounds of the message size histogram. One more bucket holds all larger messages.
    private static final long[] SIZE_BUCKET_BOUNDS = {
        100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 50_000_000, 100_000_000
    };

    /// The maximum number of exchanges with counters. Further exchanges are not reported.
    private static final int MAX_EXCHANGES = 10_000;

    private static final long MIN_PRUNE_THRESHOLD = 1_000;

    /// The node-wide counters.
    public enum Counter {
        /// Messages that clients published.
        RECEIVED,
        /// Published messages that require a publisher confirm.
        RECEIVED_CONFIRM,
        /// Messages that reached a queue, once for each queue.
        ROUTED,
        /// Unroutable messages that were dropped.
        DROPPED,
        /// Unroutable messages that were returned to the publisher.
        RETURNED,
        /// Messages that were confirmed to the publisher.
        CONFIRMED,
        CONNECTIONS_OPENED,
        CONNECTIONS_CLOSED,
        CHANNELS_OPENED,
        CHANNELS_CLOSED,
        /// Queue declarations, including those of existing queues.
        QUEUES_DECLARED,
        QUEUES_CREATED,
        QUEUES_DELETED
    }

    private final LongAdder[] counts = newAdders(Counter.values().length);
    private final List<ProtocolCounters> protocols =
            Stream.generate(ProtocolCounters::new)
                    .limit(MessagingProtocol.values().length)
                    .toList();
    private final Map<String, Map<String, ExchangeCounters>> exchanges = new ConcurrentHashMap<>();
    private final LongAdder trackedExchanges = new LongAdder();
    private long pruneThreshold = MIN_PRUNE_THRESHOLD;

    /// The message counters of one exchange.
    public static final class ExchangeCounters {
        private final LongAdder in = new LongAdder();
        private final LongAdder out = new LongAdder();

        /// @param published messages that clients published to the exchange
        /// @param routed messages routed from it to queues, counted once per queue
        public void add(long published, long routed) {
            in.add(published);
            out.add(routed);
        }

        public long in() {
            return in.sum();
        }

        public long out() {
            return out.sum();
        }
    }

    static LongAdder[] newAdders(int count) {
        LongAdder[] adders = new LongAdder[count];
        for (int i = 0; i < count; i++) {
            adders[i] = new LongAdder();
        }
        return adders;
    }

    public void add(Counter count, long delta) {
        counts[count.ordinal()].add(delta);
    }

    public void increment(Counter count) {
        add(count, 1);
    }

    public ProtocolCounters of(MessagingProtocol protocol) {
        return protocols.get(protocol.ordinal());
    }

    /// Returns the total of all protocols.
    public long get(Counter count) {
        return counts[count.ordinal()].sum()
                + protocols.stream().mapToLong(each -> each.get(count)).sum();
    }

    /// Records one message that was not published through a channel.
    ///
    /// @param queues the number of queues that it was routed to
    public void recordPublish(String vhost, String exchange, int bodyBytes, int queues) {
        ProtocolCounters protocol = of(MessagingProtocol.AMQP091);
        protocol.add(Counter.RECEIVED, 1);
        protocol.addSize(bodyBytes);
        exchange(vhost, exchange).add(1, queues);
        if (queues == 0) {
            protocol.add(Counter.DROPPED, 1);
        } else {
            protocol.add(Counter.ROUTED, queues);
        }
    }

    /// Returns the histogram bucket for a body size, for [ProtocolCounters#addSizes].
    public static int sizeBucket(long bodyBytes) {
        int index = 0;
        while (index < SIZE_BUCKET_BOUNDS.length && bodyBytes > SIZE_BUCKET_BOUNDS[index]) {
            index++;
        }
        return index;
    }

    public static int sizeBucketCount() {
        return SIZE_BUCKET_BOUNDS.length + 1;
    }

    /// Returns the largest size in a bucket; infinity for the last bucket.
    public static double upperBound(int bucket) {
        return bucket == SIZE_BUCKET_BOUNDS.length
                ? Double.POSITIVE_INFINITY
                : SIZE_BUCKET_BOUNDS[bucket];
    }

    /// Returns the counters of an exchange. They continue if the exchange is deleted and declared
    /// again.
    public ExchangeCounters exchange(String vhost, String name) {
        Map<String, ExchangeCounters> vhostExchanges = exchanges.get(vhost);
        ExchangeCounters existing = vhostExchanges == null ? null : vhostExchanges.get(name);
        if (existing != null) {
            return existing;
        }
        if (trackedExchanges.sum() >= MAX_EXCHANGES) {
            return new ExchangeCounters();
        }
        return exchanges
                .computeIfAbsent(vhost, ignored -> new ConcurrentHashMap<>())
                .computeIfAbsent(
                        name,
                        ignored -> {
                            trackedExchanges.increment();
                            return new ExchangeCounters();
                        });
    }

    /// Removes the counters of deleted exchanges once enough exchanges are tracked. Call it from
    /// one thread only.
    ///
    /// @param exists tests whether an exchange exists, by virtual host and name
    public void pruneDeletedExchanges(BiPredicate<String, String> exists) {
        if (trackedExchanges.sum() < pruneThreshold) {
            return;
        }
        for (Map.Entry<String, Map<String, ExchangeCounters>> vhostExchanges :
                exchanges.entrySet()) {
            for (String name : vhostExchanges.getValue().keySet()) {
                if (!exists.test(vhostExchanges.getKey(), name)
                        && vhostExchanges.getValue().remove(name) != null) {
                    trackedExchanges.decrement();
                }
            }
        }
        pruneThreshold = Math.clamp(2 * trackedExchanges.sum(), MIN_PRUNE_THRESHOLD, MAX_EXCHANGES);
    }
}
