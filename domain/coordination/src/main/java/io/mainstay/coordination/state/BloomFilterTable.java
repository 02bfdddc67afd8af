package io.mainstay.coordination.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.coordination.api.BloomFilters;
import io.mainstay.coordination.api.LockRequest;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// Stores the bits of the [BloomFilters]. Confined to the apply thread, except for [#mightContain]:
/// it is harmless to see a bit before its command completes.
final class BloomFilterTable {

    private static final int MAX_FILTERS = 1_000;

    /// Max size of all filters together, because every snapshot contains them.
    private static final long MAX_TOTAL_BYTES = 16L << 20;

    /// Ten bits per key and seven hash functions give 1 % false positives.
    private static final int BITS_PER_KEY = 10;

    private static final int HASHES = 7;

    private final ConcurrentSkipListMap<String, Filter> filters = new ConcurrentSkipListMap<>();
    private long bytes;
    private long heapBytes;

    /// @param addCount the total number of additions
    private record Filter(AtomicLongArray words, AtomicLong addCount) {

        static Filter of(int words) {
            return new Filter(new AtomicLongArray(words), new AtomicLong());
        }

        void add(long hash) {
            for (int i = 0; i < HASHES; i++) {
                long bit = bit(hash, i);
                int word = (int) (bit >>> 6);
                words.setPlain(word, words.getPlain(word) | 1L << bit);
            }
        }

        boolean mightContain(long hash) {
            for (int i = 0; i < HASHES; i++) {
                long bit = bit(hash, i);
                if ((words.getOpaque((int) (bit >>> 6)) & 1L << bit) == 0) {
                    return false;
                }
            }
            return true;
        }

        /// Derives the hash function with this number from the two halves of one hash (double
        /// hashing).
        private long bit(long hash, int number) {
            long mixed = (hash & 0xffff_ffffL) + number * (hash >>> 32 | 1);
            return Math.floorMod(mixed, (long) words.length() << 6);
        }
    }

    /// @return the filter's total number of additions, or `null` if the name is invalid or a limit
    ///     on filters is reached
    @Nullable Long add(String name, int expected, long[] hashes) {
        Filter filter = filters.get(name);
        if (filter == null) {
            int words = wordsFor(expected);
            if (!LockRequest.isValidName(name)
                    || filters.size() >= MAX_FILTERS
                    || bytes + words * Long.BYTES > MAX_TOTAL_BYTES) {
                return null;
            }
            filter = put(name, Filter.of(words));
        }
        for (long hash : hashes) {
            filter.add(hash);
        }
        return filter.addCount.addAndGet(hashes.length);
    }

    static int wordsFor(int expectedKeys) {
        return Math.clamp(expectedKeys, 1, BloomFilters.MAX_EXPECTED_KEYS)
                        * BITS_PER_KEY
                        / Long.SIZE
                + 1;
    }

    long heapBytes() {
        return heapBytes;
    }

    /// Callable from any thread.
    boolean contains(String name) {
        return filters.containsKey(name);
    }

    private Filter put(String name, Filter filter) {
        heapBytes += LockSizes.ofFilterWithWords(name, filter.words.length());
        filters.put(name, filter);
        bytes += (long) filter.words.length() * Long.BYTES;
        return filter;
    }

    boolean remove(String name) {
        Filter removed = filters.remove(name);
        if (removed != null) {
            heapBytes -= LockSizes.ofFilterWithWords(name, removed.words.length());
            bytes -= (long) removed.words.length() * Long.BYTES;
        }
        return removed != null;
    }

    /// Callable from any thread.
    boolean mightContain(String name, long hash) {
        Filter filter = filters.get(name);
        return filter != null && filter.mightContain(hash);
    }

    /// Callable from any thread; the counts may be slightly stale.
    Map<String, Long> addCounts() {
        TreeMap<String, Long> all = new TreeMap<>();
        filters.forEach((name, filter) -> all.put(name, filter.addCount.get()));
        return Collections.unmodifiableMap(all);
    }

    void write(FieldWriter out) {
        out.number(filters.size());
        filters.forEach(
                (name, filter) -> {
                    out.text(name).number(filter.addCount.get()).number(filter.words.length());
                    for (int i = 0; i < filter.words.length(); i++) {
                        out.number(filter.words.getPlain(i));
                    }
                });
    }

    void read(FieldReader in) {
        for (int left = in.count(3); left > 0; left--) {
            String name = in.text();
            long added = in.number();
            Filter filter = Filter.of(in.count(1));
            filter.addCount.set(added);
            for (int i = 0; i < filter.words.length(); i++) {
                filter.words.setPlain(i, in.number());
            }
            put(name, filter);
        }
    }

    boolean isEmpty() {
        return filters.isEmpty();
    }

    void clear() {
        filters.clear();
        bytes = 0;
        heapBytes = 0;
    }

    /// Returns a digest that is equal on every replica.
    long digest() {
        long digest = 0;
        for (Map.Entry<String, Filter> each : filters.entrySet()) {
            digest = digest * 31 + each.getKey().hashCode();
            digest = digest * 31 + each.getValue().addCount.get();
            for (int i = 0; i < each.getValue().words.length(); i++) {
                digest = digest * 31 + each.getValue().words.getPlain(i);
            }
        }
        return digest;
    }
}
