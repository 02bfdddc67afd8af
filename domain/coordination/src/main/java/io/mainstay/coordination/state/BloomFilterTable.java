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

/// Bits of the [BloomFilters]. Owned by the machine's apply thread, but for [#mightContain]: a bit
/// that is seen before its command is answered does no harm.
final class BloomFilterTable {

    private static final int MAX_FILTERS = 1_000;

    /// Of all together: each snapshot has them.
    private static final long MAX_TOTAL_BYTES = 16L << 20;

    /// With seven bits for each key and ten of room one answer in a hundred is wrong.
    private static final int BITS_PER_KEY = 10;

    private static final int HASHES = 7;

    private final ConcurrentSkipListMap<String, Filter> filters = new ConcurrentSkipListMap<>();
    private long bytes;

    /// @param addCount how often something was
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

        /// Both halves of one hash make as many as are needed.
        private long bit(long hash, int number) {
            long mixed = (hash & 0xffff_ffffL) + number * (hash >>> 32 | 1);
            return Math.floorMod(mixed, (long) words.length() << 6);
        }
    }

    /// @return how often something was added to it; `null`: there are too many
    @Nullable Long add(String name, int expected, long[] hashes) {
        Filter filter = filters.get(name);
        if (filter == null) {
            int capacity = Math.clamp(expected, 1, BloomFilters.MAX_EXPECTED_KEYS);
            int words = capacity * BITS_PER_KEY / Long.SIZE + 1;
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

    private Filter put(String name, Filter filter) {
        filters.put(name, filter);
        bytes += (long) filter.words.length() * Long.BYTES;
        return filter;
    }

    boolean remove(String name) {
        Filter removed = filters.remove(name);
        if (removed != null) {
            bytes -= (long) removed.words.length() * Long.BYTES;
        }
        return removed != null;
    }

    /// Any thread.
    boolean mightContain(String name, long hash) {
        Filter filter = filters.get(name);
        return filter != null && filter.mightContain(hash);
    }

    /// Any thread; the numbers may be a moment old.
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
    }

    /// Equal on every member.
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
