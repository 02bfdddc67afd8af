package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;

import java.util.Arrays;

/// The sequences below a [SequenceWindow] that have not arrived, as ascending ranges. Dropping the
/// oldest ranges raises a floor, below which nothing is known.
final class SequenceGaps {

    private long floor;

    /// Pairs of first and last sequence. The first `count` are used.
    private long[] ranges = {};

    private int count;

    SequenceGaps(long floor) {
        this.floor = floor;
    }

    long floor() {
        return floor;
    }

    int count() {
        return count;
    }

    boolean contains(long sequence) {
        return indexOf(sequence) >= 0;
    }

    private int indexOf(long sequence) {
        int found = Arrays.binarySearch(ranges, 0, 2 * count, sequence);
        if (found >= 0) {
            return found / 2;
        }
        int next = -found - 1;
        return next % 2 == 1 ? next / 2 : -1;
    }

    /// Adds a range above all others.
    void append(long first, long last) {
        if (count > 0 && ranges[2 * count - 1] == first - 1) {
            ranges[2 * count - 1] = last;
        } else {
            insert(count, first, last);
        }
    }

    private void insert(int index, long first, long last) {
        if (2 * count == ranges.length) {
            ranges = Arrays.copyOf(ranges, 4 * count + 2);
        }
        System.arraycopy(ranges, 2 * index, ranges, 2 * index + 2, 2 * (count - index));
        ranges[2 * index] = first;
        ranges[2 * index + 1] = last;
        count++;
    }

    void remove(long sequence) {
        int index = indexOf(sequence);
        if (index < 0) {
            return;
        }
        long first = ranges[2 * index];
        long last = ranges[2 * index + 1];
        delete(index, 1);
        if (sequence < last) {
            insert(index, sequence + 1, last);
        }
        if (first < sequence) {
            insert(index, first, sequence - 1);
        }
    }

    private void delete(int index, int number) {
        count -= number;
        System.arraycopy(ranges, 2 * (index + number), ranges, 2 * index, 2 * (count - index));
        if (ranges.length > 6 * count + 8) {
            ranges = Arrays.copyOf(ranges, 2 * count);
        }
    }

    /// Drops all but the newest `max` ranges.
    void trimTo(int max) {
        if (count > max) {
            floor = ranges[2 * (count - max) - 1] + 1;
            delete(0, count - max);
        }
    }

    /// ```
    /// floor | count | for each range: first, last
    /// ```
    void write(QueueSnapshot.Writer out) {
        out.put(floor);
        out.put(count);
        Arrays.stream(ranges, 0, 2 * count).forEach(out::put);
    }

    static SequenceGaps read(StoredInput in) {
        SequenceGaps gaps = new SequenceGaps(in.getLong());
        for (long left = in.getLong(); left > 0; left--) {
            gaps.append(in.getLong(), in.getLong());
        }
        return gaps;
    }
}
