package io.mainstay.common.collection;

import java.util.AbstractList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/// An immutable view of consecutive elements of a [CountedTree].
final class CountedTreeRange<E extends Weighted> extends AbstractList<E> {

    /// An iterator descends the tree once for this many elements.
    private static final int BATCH_SIZE = 64;

    private final CountedTree<E> tree;
    private final int from;
    private final int to;

    CountedTreeRange(CountedTree<E> tree, int from, int to) {
        this.tree = tree;
        this.from = from;
        this.to = to;
    }

    @Override
    public int size() {
        return to - from;
    }

    @Override
    public E get(int index) {
        return tree.get(from + Objects.checkIndex(index, size()));
    }

    @Override
    public List<E> subList(int start, int end) {
        Objects.checkFromToIndex(start, end, size());
        return tree.subList(from + start, from + end);
    }

    @Override
    public Iterator<E> iterator() {
        return new Iterator<>() {
            private Iterator<E> batch = Collections.emptyIterator();
            private int next = from;

            @Override
            public boolean hasNext() {
                return next < to;
            }

            @Override
            public E next() {
                if (!batch.hasNext()) {
                    batch = tree.slice(next, Math.min(to, next + BATCH_SIZE)).iterator();
                }
                next++;
                return batch.next();
            }
        };
    }
}
