package io.mainstay.messaging.api;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;

/// What heads count of their clients since the process began, for monitoring. Queues count for themselves, see [QueueStats]. Thread-safe. Who has much to count adds
/// it up and tells it at the end of a turn.
public final class TrafficCounters {

    /// Bounds of the sizes that are told apart; the last class has what is larger.
    private static final long[] SIZE_BUCKET_BOUNDS = {
        100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 50_000_000, 100_000_000
    };

    /// Exchanges that have counts; beyond it those of the others are not told.
    private static final int MAX_EXCHANGES = 10_000;

    private static final long MIN_PRUNE_THRESHOLD = 1_000;

    /// Something that is counted.
    public enum Counter {
        /// Messages that clients published.
        RECEIVED,
        /// Those of them that are to be confirmed.
        RECEIVED_CONFIRM,
        /// Messages that reached a queue, once for each queue.
        ROUTED,
        /// Messages that reached none, and are gone.
        DROPPED,
        /// Messages that reached none, and were given back.
        RETURNED,
        /// Messages whose publisher was told that they are kept.
        CONFIRMED,
        CONNECTIONS_OPENED,
        CONNECTIONS_CLOSED,
        CHANNELS_OPENED,
        CHANNELS_CLOSED,
        /// Declarations of queues, also of those that were there.
        QUEUES_DECLARED,
        QUEUES_CREATED,
        QUEUES_DELETED
    }

    private final LongAdder[] counts = newAdders(Counter.values().length);
    private final LongAdder[] sizes = newAdders(SIZE_BUCKET_BOUNDS.length + 1);
    private final LongAdder bytes = new LongAdder();
    private final Map<String, Map<String, ExchangeCounters>> exchanges = new ConcurrentHashMap<>();
    private final LongAdder trackedExchanges = new LongAdder();
    private long pruneThreshold = MIN_PRUNE_THRESHOLD;

    /// Messages of one exchange.
    public static final class ExchangeCounters {
        private final LongAdder in = new LongAdder();
        private final LongAdder out = new LongAdder();

        /// @param published to it by clients
        /// @param routed from it to queues, once for each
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

    private static LongAdder[] newAdders(int count) {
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

    public long get(Counter count) {
        return counts[count.ordinal()].sum();
    }

    /// One message that did not come through a channel.
    ///
    /// @param queues that it goes to
    public void recordPublish(String vhost, String exchange, int bodyBytes, int queues) {
        increment(Counter.RECEIVED);
        sizes[sizeBucket(bodyBytes)].increment();
        bytes.add(bodyBytes);
        exchange(vhost, exchange).add(1, queues);
        if (queues == 0) {
            increment(Counter.DROPPED);
        } else {
            add(Counter.ROUTED, queues);
        }
    }

    /// The class that a message of that size belongs to, for [#addSizes].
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

    /// The largest size of a class; infinite for the last one.
    public static double upperBound(int bucket) {
        return bucket == SIZE_BUCKET_BOUNDS.length ? Double.POSITIVE_INFINITY : SIZE_BUCKET_BOUNDS[bucket];
    }

    /// @param delta messages of each class
    /// @param bodyBytes of all of them
    public void addSizes(int[] delta, long bodyBytes) {
        for (int i = 0; i < delta.length; i++) {
            if (delta[i] > 0) {
                sizes[i].add(delta[i]);
            }
        }
        bytes.add(bodyBytes);
    }

    /// Messages of that class that were received.
    public long messagesInBucket(int bucket) {
        return sizes[bucket].sum();
    }

    /// Bodies of all that were received.
    public long bytes() {
        return bytes.sum();
    }

    /// The counts of an exchange. What is deleted and declared again counts on.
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

    /// Forgets exchanges that are gone, now and then. One thread.
    ///
    /// @param exists whether there is an exchange, by virtual host and name
    public void pruneDeletedExchanges(BiPredicate<String, String> exists) {
        if (trackedExchanges.sum() < pruneThreshold) {
            return;
        }
        for (Map.Entry<String, Map<String, ExchangeCounters>> vhostExchanges : exchanges.entrySet()) {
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
