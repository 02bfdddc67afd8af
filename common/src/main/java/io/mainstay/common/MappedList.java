package io.mainstay.common;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;

/// An unmodifiable view that converts an item each time it is read, so that a long response never
/// has all its items in the heap.
public final class MappedList<T, R> extends AbstractList<R> implements RandomAccess {
    private final List<T> items;
    private final Function<? super T, ? extends R> convert;

    private MappedList(List<T> items, Function<? super T, ? extends R> convert) {
        this.items = items;
        this.convert = convert;
    }

    /// @param items must not change afterwards
    /// @param convert may run on any thread, and more than once for an item
    public static <T, R> List<R> of(List<T> items, Function<? super T, ? extends R> convert) {
        return new MappedList<>(items, convert);
    }

    @Override
    public R get(int index) {
        return convert.apply(items.get(index));
    }

    @Override
    public int size() {
        return items.size();
    }
}
