package io.mainstay.messaging.queue.leader;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A sorted set of numbers, stored as non-adjacent ranges. A run of consecutive numbers takes as
/// little space as one number, however many messages are requeued at once.
public final class NumberRanges {

    /// No number.
    static final long NONE = -1;

    /// Maps the first number of each range to its last.
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    int rangeCount() {
        return ranges.size();
    }

    /// Adds a range that lies above all present numbers.
    void append(long first, long last) {
        Map.Entry<Long, Long> before = ranges.lastEntry();
        ranges.put(
                before != null && before.getValue() == first - 1 ? before.getKey() : first, last);
    }

    /// Returns the lowest number.
    long first() {
        return ranges.firstKey();
    }

    boolean contains(long number) {
        Map.Entry<Long, Long> range = ranges.floorEntry(number);
        return range != null && range.getValue() >= number;
    }

    /// Returns the lowest number that is at least `number`, or [#NONE].
    long next(long number) {
        if (contains(number)) {
            return number;
        }
        Long next = ranges.higherKey(number);
        return next == null ? NONE : next;
    }

    /// @return false if the number was already present
    public boolean add(long number) {
        Map.Entry<Long, Long> before = ranges.floorEntry(number);
        if (before != null && before.getValue() >= number) {
            return false;
        }
        Long after = ranges.remove(number + 1);
        long last = after == null ? number : after;
        long first = number;
        if (before != null && before.getValue() == number - 1) {
            first = before.getKey();
        }
        ranges.put(first, last);
        return true;
    }

    /// @return whether the number was present
    public boolean remove(long number) {
        Map.Entry<Long, Long> range = ranges.floorEntry(number);
        if (range == null || range.getValue() < number) {
            return false;
        }
        if (range.getKey() == number) {
            ranges.remove(number);
        } else {
            ranges.put(range.getKey(), number - 1);
        }
        if (range.getValue() > number) {
            ranges.put(number + 1, range.getValue());
        }
        return true;
    }

    /// Returns the ranges as pairs of first and last number.
    public long[] toArray() {
        long[] all = new long[2 * ranges.size()];
        int index = 0;
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            all[index++] = range.getKey();
            all[index++] = range.getValue();
        }
        return all;
    }

    /// Removes the numbers from `first` to `last`, and appends the removed ranges to `removed` as
    /// pairs of first and last number.
    public void removeBetween(long first, long last, List<Long> removed) {
        Map.Entry<Long, Long> range = ranges.floorEntry(first);
        if (range == null || range.getValue() < first) {
            range = ranges.higherEntry(first);
        }
        while (range != null && range.getKey() <= last) {
            long from = Math.max(first, range.getKey());
            long to = Math.min(last, range.getValue());
            ranges.remove(range.getKey());
            if (range.getKey() < from) {
                ranges.put(range.getKey(), from - 1);
            }
            if (range.getValue() > to) {
                ranges.put(to + 1, range.getValue());
            }
            removed.add(from);
            removed.add(to);
            range = ranges.higherEntry(to);
        }
    }
}
