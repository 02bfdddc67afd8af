package io.mainstay.keyspace.rules.family;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.rules.Execution;

import java.util.List;

/// The indexes from `from` up to, but excluding, `to`. It is empty if `to` is not above `from`.
record IndexRange(int from, int to) {

    static final IndexRange EMPTY = new IndexRange(0, 0);

    IndexRange {
        to = Math.max(from, to);
    }

    /// Resolves inclusive indexes, of which negative ones count from the end.
    static IndexRange of(long start, long end, int size) {
        long first = Math.max(0, start < 0 ? size + start : start);
        long last = Math.min(size - 1, end < 0 ? size + end : end);
        return first > last ? EMPTY : new IndexRange((int) first, (int) last + 1);
    }

    /// Whether inclusive indexes select nothing at any size, as `1 0` does.
    static boolean isAlwaysEmpty(long start, long end) {
        return (start < 0) == (end < 0) && start > end;
    }

    int size() {
        return to - from;
    }

    /// Skips `offset` indexes at the start, or at the end if reversed, and keeps at most `count`.
    IndexRange limit(long offset, long count, boolean isReversed) {
        if (offset < 0 || offset >= size()) {
            return EMPTY;
        }
        int skipped = (int) offset;
        int kept = (int) Math.min(count, size() - skipped);
        return isReversed
                ? new IndexRange(to - skipped - kept, to - skipped)
                : new IndexRange(from + skipped, from + skipped + kept);
    }

    /// Returns the elements in this range, and charges for them.
    <E extends Weighted> List<E> read(
            Execution execution, CountedTree<E> tree, boolean isReversed) {
        execution.budget().chargeReads(size());
        List<E> elements = tree.slice(from, to);
        return isReversed ? elements.reversed() : elements;
    }
}
