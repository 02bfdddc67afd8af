package io.mainstay.common.collection;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// A persistent sequence: a B+ tree whose nodes count their elements and bytes. Access, insertion
/// and the removal of a whole range take logarithmic time.
///
/// A caller that keeps the elements sorted can also search. A `probe` returns the sign of an
/// element's order relative to the element that is sought.
@SuppressWarnings("unchecked")
public final class CountedTree<E extends Weighted> implements Weighted, Iterable<E> {

    private static final int MAX_SLOTS = 32;

    /// Below [#MAX_SLOTS], so that a merged node does not split at the next insertion.
    private static final int MAX_MERGED_SLOTS = 24;

    private static final CountedTree<?> EMPTY = new CountedTree<>(true, new Object[0], 0, 0);

    private final boolean isLeaf;

    /// The elements of a leaf; otherwise the children, of which none is empty.
    private final Object[] slots;

    private final int size;
    private final long usedBytes;

    private CountedTree(boolean isLeaf, Object[] slots, int size, long usedBytes) {
        this.isLeaf = isLeaf;
        this.slots = slots;
        this.size = size;
        this.usedBytes = usedBytes;
    }

    public static <E extends Weighted> CountedTree<E> empty() {
        return (CountedTree<E>) EMPTY;
    }

    public static <E extends Weighted> CountedTree<E> of(List<E> elements) {
        Object[] level = elements.toArray(new Object[0]);
        boolean isLeaf = true;
        while (level.length > MAX_SLOTS) {
            Object[] parents = new Object[Math.ceilDiv(level.length, MAX_SLOTS)];
            for (int i = 0; i < parents.length; i++) {
                parents[i] =
                        node(
                                isLeaf,
                                Arrays.copyOfRange(
                                        level,
                                        i * MAX_SLOTS,
                                        Math.min(level.length, (i + 1) * MAX_SLOTS)));
            }
            level = parents;
            isLeaf = false;
        }
        return node(isLeaf, level);
    }

    private static <E extends Weighted> CountedTree<E> node(boolean isLeaf, Object[] slots) {
        int size = 0;
        long bytes = 0;
        for (Object slot : slots) {
            size += isLeaf ? 1 : ((CountedTree<?>) slot).size;
            bytes += ((Weighted) slot).usedBytes();
        }
        return new CountedTree<>(isLeaf, slots, size, bytes);
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    @Override
    public long usedBytes() {
        return usedBytes;
    }

    public E first() {
        return isLeaf ? (E) slots[0] : child(0).first();
    }

    public E last() {
        return isLeaf ? (E) slots[size - 1] : child(slots.length - 1).last();
    }

    public E get(int index) {
        if (isLeaf) {
            return (E) slots[index];
        }
        int at = 0;
        int rest = index;
        while (rest >= child(at).size) {
            rest -= child(at++).size;
        }
        return child(at).get(rest);
    }

    public CountedTree<E> set(int index, E element) {
        int at = isLeaf ? index : 0;
        int rest = index;
        while (!isLeaf && rest >= child(at).size) {
            rest -= child(at++).size;
        }
        Weighted slot = isLeaf ? element : child(at).set(rest, element);
        return new CountedTree<>(
                isLeaf,
                SlotArrays.replace(slots, at, slot),
                size,
                usedBytes + slot.usedBytes() - ((Weighted) slots[at]).usedBytes());
    }

    public CountedTree<E> append(E element) {
        return insert(size, element);
    }

    public CountedTree<E> insert(int index, E element) {
        CountedTree<E> root = insertBelow(index, element);
        return root.slots.length > MAX_SLOTS ? node(false, root.halves()) : root;
    }

    /// Returns a node that may have one slot too many, which the caller splits.
    private CountedTree<E> insertBelow(int index, E element) {
        Object[] changed;
        if (isLeaf) {
            changed = SlotArrays.insert(slots, index, element);
        } else {
            int at = index == size ? slots.length - 1 : 0;
            int rest = index == size ? child(at).size : index;
            while (rest > child(at).size) {
                rest -= child(at++).size;
            }
            CountedTree<E> grown = child(at).insertBelow(rest, element);
            if (grown.slots.length > MAX_SLOTS) {
                Object[] halves = grown.halves();
                changed = SlotArrays.insert(slots, at, halves[0]);
                changed[at + 1] = halves[1];
            } else {
                changed = SlotArrays.replace(slots, at, grown);
            }
        }
        return new CountedTree<>(isLeaf, changed, size + 1, usedBytes + element.usedBytes());
    }

    private Object[] halves() {
        int middle = slots.length / 2;
        return new Object[] {
            node(isLeaf, Arrays.copyOf(slots, middle)),
            node(isLeaf, Arrays.copyOfRange(slots, middle, slots.length))
        };
    }

    /// Removes the elements from index `from` up to, but excluding, `to`.
    public CountedTree<E> removeRange(int from, int to) {
        if (from >= to) {
            return this;
        }
        CountedTree<E> root = removeBelow(from, to);
        while (!root.isLeaf && root.slots.length == 1) {
            root = root.child(0);
        }
        return root;
    }

    private CountedTree<E> removeBelow(int from, int to) {
        if (to - from == size) {
            return empty();
        }
        long bytes = usedBytes;
        if (isLeaf) {
            for (int i = from; i < to; i++) {
                bytes -= ((Weighted) slots[i]).usedBytes();
            }
            return new CountedTree<>(
                    true, SlotArrays.remove(slots, from, to), size - (to - from), bytes);
        }
        Object[] kept = new Object[slots.length];
        int count = 0;
        int at = 0;
        // Visits the children up to the one after the range, which may merge with its neighbour.
        boolean isPastRange = false;
        for (int start = 0; at < slots.length && !isPastRange; start += child(at++).size) {
            CountedTree<E> child = child(at);
            isPastRange = start >= to;
            boolean isBeforeRange = start + child.size <= from;
            if (!isBeforeRange && !isPastRange) {
                child =
                        child.removeBelow(
                                Math.max(0, from - start), Math.min(child.size, to - start));
                bytes += child.usedBytes - child(at).usedBytes;
            }
            if (child.isEmpty()) {
                continue;
            }
            if (!isBeforeRange
                    && count > 0
                    && ((CountedTree<E>) kept[count - 1]).slots.length + child.slots.length
                            <= MAX_MERGED_SLOTS) {
                child = ((CountedTree<E>) kept[--count]).merge(child);
            }
            kept[count++] = child;
        }
        System.arraycopy(slots, at, kept, count, slots.length - at);
        count += slots.length - at;
        return new CountedTree<>(
                false,
                count == kept.length ? kept : Arrays.copyOf(kept, count),
                size - (to - from),
                bytes);
    }

    private CountedTree<E> merge(CountedTree<E> right) {
        Object[] both = Arrays.copyOf(slots, slots.length + right.slots.length);
        System.arraycopy(right.slots, 0, both, slots.length, right.slots.length);
        return new CountedTree<>(isLeaf, both, size + right.size, usedBytes + right.usedBytes);
    }

    /// Returns the number of elements that match. They must all precede those that do not, or the
    /// result depends on the shape of the tree.
    public int countWhile(Predicate<E> isBefore) {
        int low = 0;
        int high = slots.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBefore.test(isLeaf ? (E) slots[middle] : child(middle).first())) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if (isLeaf || low == 0) {
            return low;
        }
        int count = child(low - 1).countWhile(isBefore);
        for (int i = 0; i < low - 1; i++) {
            count += child(i).size;
        }
        return count;
    }

    public @Nullable E find(ToIntFunction<E> probe) {
        int at = search(probe);
        return at < 0 ? null : get(at);
    }

    /// Inserts the element in order, or replaces the one that the probe finds.
    public CountedTree<E> put(ToIntFunction<E> probe, E element) {
        int at = search(probe);
        return at < 0 ? insert(~at, element) : set(at, element);
    }

    /// Removes the element that the probe finds, if any.
    public CountedTree<E> remove(ToIntFunction<E> probe) {
        int at = search(probe);
        return at < 0 ? this : removeRange(at, at + 1);
    }

    private int search(ToIntFunction<E> probe) {
        int at = countWhile(element -> probe.applyAsInt(element) < 0);
        return at < size && probe.applyAsInt(get(at)) == 0 ? at : ~at;
    }

    /// Returns a copy of the elements from index `from` up to, but excluding, `to`.
    public List<E> slice(int from, int to) {
        List<E> elements = new ArrayList<>(Math.max(0, to - from));
        collect(from, to, elements);
        return elements;
    }

    public List<E> asList() {
        return subList(0, size);
    }

    /// Like [#slice], but returns a view.
    public List<E> subList(int from, int to) {
        return from >= to ? List.of() : new CountedTreeRange<>(this, from, to);
    }

    private void collect(int from, int to, List<E> elements) {
        if (isLeaf) {
            for (int i = Math.max(0, from); i < Math.min(size, to); i++) {
                elements.add((E) slots[i]);
            }
            return;
        }
        int start = 0;
        for (int i = 0; i < slots.length && start < to; i++) {
            if (start + child(i).size > from) {
                child(i).collect(from - start, to - start, elements);
            }
            start += child(i).size;
        }
    }

    @Override
    public Iterator<E> iterator() {
        return iterator(false);
    }

    public Iterator<E> iterator(boolean isReversed) {
        return new Iterator<>() {
            private Iterator<E> batch = Collections.emptyIterator();
            private int returned;

            @Override
            public boolean hasNext() {
                return returned < size;
            }

            @Override
            public E next() {
                if (!batch.hasNext()) {
                    int end = Math.min(size, returned + MAX_SLOTS);
                    batch =
                            (isReversed
                                            ? slice(size - end, size - returned).reversed()
                                            : slice(returned, end))
                                    .iterator();
                }
                returned++;
                return batch.next();
            }
        };
    }

    private CountedTree<E> child(int at) {
        return (CountedTree<E>) slots[at];
    }
}
