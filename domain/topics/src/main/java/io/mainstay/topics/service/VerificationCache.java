package io.mainstay.topics.service;

import io.mainstay.platform.Clock;
import io.mainstay.topics.api.ProducerTransactions.Producer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Remembers the open transactions that a remote coordinator has verified, so that only the first
/// batch of a transaction in a partition waits for it.
///
/// A stale entry is safe: the partition rejects a batch whose transaction number has a marker.
/// Entries expire long before a partition forgets a producer's last marker. Thread-safe.
final class VerificationCache {
    /// Returned if the transaction must be verified.
    static final long NONE = -1;

    private static final int MAX_ENTRIES = 50_000;
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Key(long producerId, long partition) {}

    private record Entry(String transactionalId, short epoch, long number, long sinceNanos) {}

    private final Map<Key, Entry> entries = new ConcurrentHashMap<>();
    private final Clock clock;

    VerificationCache(Clock clock) {
        this.clock = clock;
    }

    /// Returns the number of the producer's verified transaction, or [#NONE].
    long number(String transactionalId, Producer producer, long partition) {
        Entry entry = entries.get(new Key(producer.id(), partition));
        return entry != null
                        && entry.epoch == producer.epoch()
                        && entry.transactionalId.equals(transactionalId)
                        && clock.nanoTime() - entry.sinceNanos < MAX_AGE_NANOS
                ? entry.number
                : NONE;
    }

    /// Ignores a transaction without a number, whose late batches a partition cannot detect.
    void put(String transactionalId, Producer producer, long partition, long number) {
        if (entries.size() >= MAX_ENTRIES) {
            entries.clear();
        }
        if (number != 0) {
            entries.put(
                    new Key(producer.id(), partition),
                    new Entry(transactionalId, producer.epoch(), number, clock.nanoTime()));
        }
    }

    void remove(long producerId, long partition) {
        entries.remove(new Key(producerId, partition));
    }
}
