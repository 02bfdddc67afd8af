package io.mainstay.topics.view;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// The aborted transactions of a partition, ordered by the offsets of their markers. Immutable.
///
/// Versions share one array, which grows only beyond the end of the latest one. So an abort takes
/// constant time, provided that [#with] is called on the latest version only.
public final class AbortedTransactions extends AbstractList<AbortedTransactionEntry> {

    public static final AbortedTransactions NONE =
            new AbortedTransactions(new AbortedTransactionEntry[0], 0, 0, 0);

    private static final int MIN_CAPACITY = 8;

    private final AbortedTransactionEntry[] shared;
    private final int begin;
    private final int end;

    /// The largest offset span of any transaction, which bounds a search.
    private final long maxSpan;

    private AbortedTransactions(
            AbortedTransactionEntry[] shared, int begin, int end, long maxSpan) {
        this.shared = shared;
        this.begin = begin;
        this.end = end;
        this.maxSpan = maxSpan;
    }

    /// Adds a transaction whose marker follows all others.
    public AbortedTransactions with(AbortedTransactionEntry next) {
        long span = Math.max(maxSpan, next.lastOffset() - next.firstOffset());
        if (end < shared.length) {
            shared[end] = next;
            return new AbortedTransactions(shared, begin, end + 1, span);
        }
        AbortedTransactionEntry[] larger =
                Arrays.copyOfRange(shared, begin, begin + Math.max(MIN_CAPACITY, 2 * size()));
        larger[size()] = next;
        return new AbortedTransactions(larger, 0, size() + 1, span);
    }

    /// Drops the transactions whose markers are before an offset.
    public AbortedTransactions from(long offset) {
        int first = firstEndingFrom(offset);
        return first == end ? NONE : new AbortedTransactions(shared, first, end, maxSpan);
    }

    /// The transactions that may have records in a range of offsets.
    ///
    /// @param to exclusive
    public List<AbortedTransactionEntry> between(long from, long to) {
        List<AbortedTransactionEntry> found = new ArrayList<>();
        for (int i = firstEndingFrom(from); i < end && shared[i].lastOffset() - maxSpan < to; i++) {
            if (shared[i].firstOffset() < to) {
                found.add(shared[i]);
            }
        }
        return found;
    }

    private int firstEndingFrom(long offset) {
        int low = begin;
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (shared[middle].lastOffset() < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public AbortedTransactionEntry get(int index) {
        return shared[begin + Objects.checkIndex(index, size())];
    }

    @Override
    public int size() {
        return end - begin;
    }
}
