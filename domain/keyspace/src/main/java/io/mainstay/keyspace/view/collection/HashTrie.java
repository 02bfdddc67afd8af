package io.mainstay.keyspace.view.collection;

import io.mainstay.common.collection.SlotArrays;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// A persistent hash array mapped trie, ordered by hash and then by key.
///
/// The order does not depend on the trie's size or history. A hash is therefore a SCAN cursor that
/// is valid on every replica, and a scan returns each element that stays present exactly once.
/// Nodes count their elements, which gives access by index for random picks.
///
/// A slot holds an element or a child. Each level consumes five bits of the hash, highest first.
/// Below the last level, a node lists the elements of one hash.
@SuppressWarnings("unchecked")
public final class HashTrie<E extends Keyed> {

    /// The elements of one step of a scan, and the next cursor, which is 0 at the end.
    public record Page<E>(List<E> elements, long cursor) {}

    private static final int BITS = 5;
    private static final int TOP_SHIFT = KeyHasher.HASH_BITS - BITS;
    private static final HashTrie<?> EMPTY = new HashTrie<>(0, 0, new Object[0]);

    private final int bitmap;
    private final int size;
    private final Object[] slots;

    private HashTrie(int bitmap, int size, Object[] slots) {
        this.bitmap = bitmap;
        this.size = size;
        this.slots = slots;
    }

    public static <E extends Keyed> HashTrie<E> empty() {
        return (HashTrie<E>) EMPTY;
    }

    /// Builds a trie without the copies that adding each element would make.
    ///
    /// @param merge combines elements with the same key, in the order of the list
    public static <E extends Keyed> HashTrie<E> of(List<E> elements, BinaryOperator<E> merge) {
        long[] order = new long[elements.size()];
        Arrays.setAll(order, i -> ((long) elements.get(i).hash() << Integer.SIZE) | i);
        Arrays.sort(order);
        return new Builder<>(elements, order, merge).build(0, order.length, TOP_SHIFT);
    }

    /// @param order the hash and the index of each element, sorted
    private record Builder<E extends Keyed>(
            List<E> elements, long[] order, BinaryOperator<E> merge) {
        HashTrie<E> build(int from, int to, int shift) {
            if (shift < 0) {
                return listOf(from, to, shift);
            }
            List<Object> slots = new ArrayList<>();
            int bitmap = 0;
            int size = 0;
            for (int start = from, end = from; start < to; start = end) {
                int bit = bitAt(start, shift);
                while (end < to && bitAt(end, shift) == bit) {
                    end++;
                }
                Object slot =
                        end - start == 1
                                ? elements.get((int) order[start])
                                : build(start, end, shift - BITS);
                slots.add(
                        slot instanceof HashTrie<?> child && child.size == 1
                                ? child.slots[0]
                                : slot);
                bitmap |= bit;
                size += sizeOf(slot);
            }
            return new HashTrie<>(bitmap, size, slots.toArray());
        }

        private int bitAt(int position, int shift) {
            return bit((int) (order[position] >> Integer.SIZE), shift);
        }

        private HashTrie<E> listOf(int from, int to, int shift) {
            HashTrie<E> list = empty();
            for (int i = from; i < to; i++) {
                E element = elements.get((int) order[i]);
                int at = list.slotOf(element.key(), element.hash(), shift);
                list =
                        list.with(
                                at < 0 ? element : merge.apply((E) list.slots[at], element), shift);
            }
            return list;
        }
    }

    public int size() {
        return size;
    }

    public @Nullable E get(byte[] key, int hash) {
        HashTrie<?> node = this;
        for (int shift = TOP_SHIFT; ; shift -= BITS) {
            int at = node.slotOf(key, hash, shift);
            if (at < 0) {
                return null;
            }
            if (!(node.slots[at] instanceof HashTrie<?> child)) {
                E element = (E) node.slots[at];
                return element.hasKey(key, hash) ? element : null;
            }
            node = child;
        }
    }

    /// Adds the element, or replaces the one with its key.
    public HashTrie<E> with(E element) {
        return with(element, TOP_SHIFT);
    }

    private HashTrie<E> with(Keyed element, int shift) {
        int at = slotOf(element.key(), element.hash(), shift);
        if (at < 0) {
            return new HashTrie<>(
                    bitmap | bit(element.hash(), shift),
                    size + 1,
                    SlotArrays.insert(slots, ~at, element));
        }
        if (slots[at] instanceof HashTrie<?> child) {
            return withSlot(at, child.with(element, shift - BITS));
        }
        Keyed old = (Keyed) slots[at];
        return withSlot(
                at,
                old.hasKey(element.key(), element.hash())
                        ? element
                        : EMPTY.with(old, shift - BITS).with(element, shift - BITS));
    }

    /// Removes an element whose key is present.
    public HashTrie<E> without(E element) {
        return without(element, TOP_SHIFT);
    }

    private HashTrie<E> without(Keyed element, int shift) {
        int at = slotOf(element.key(), element.hash(), shift);
        if (slots[at] instanceof HashTrie<?> child) {
            HashTrie<?> rest = child.without(element, shift - BITS);
            return withSlot(at, rest.size == 1 ? rest.slots[0] : rest);
        }
        return new HashTrie<>(
                bitmap & ~bit(element.hash(), shift),
                size - 1,
                SlotArrays.remove(slots, at, at + 1));
    }

    public E at(int index) {
        int rest = index;
        for (Object slot : slots) {
            if (rest < sizeOf(slot)) {
                return (E) (slot instanceof HashTrie<?> child ? child.at(rest) : slot);
            }
            rest -= sizeOf(slot);
        }
        throw new IndexOutOfBoundsException(index);
    }

    public void forEach(Consumer<? super E> action) {
        visitFrom(
                0,
                TOP_SHIFT,
                element -> {
                    action.accept(element);
                    return true;
                });
    }

    /// Visits the elements that `other` does not share with this trie, and skips shared subtrees.
    public void forEachNotIn(HashTrie<E> other, Consumer<E> action) {
        visitUnshared(
                other,
                element -> {
                    if (other.get(element.key(), element.hash()) != element) {
                        action.accept(element);
                    }
                });
    }

    private void visitUnshared(HashTrie<?> other, Consumer<E> action) {
        int remainingBits = bitmap;
        for (Object slot : slots) {
            int bit = Integer.lowestOneBit(remainingBits);
            remainingBits ^= bit;
            Object counterpart =
                    (other.bitmap & bit) == 0
                            ? EMPTY
                            : other.slots[Integer.bitCount(other.bitmap & (bit - 1))];
            if (slot == counterpart) {
                continue;
            }
            if (slot instanceof HashTrie<?> child) {
                ((HashTrie<E>) child)
                        .visitUnshared(
                                counterpart instanceof HashTrie<?> trie ? trie : EMPTY, action);
            } else {
                action.accept((E) slot);
            }
        }
    }

    /// Returns `count` elements from the hash `cursor` on, and any others with the last one's hash.
    public Page<E> scan(long cursor, long count) {
        List<E> found = new ArrayList<>();
        boolean isComplete =
                (cursor >>> KeyHasher.HASH_BITS) != 0
                        || visitFrom(
                                (int) cursor,
                                TOP_SHIFT,
                                element ->
                                        (found.size() < count
                                                        || element.hash() == found.getLast().hash())
                                                && found.add(element));
        return new Page<>(found, isComplete ? 0 : found.getLast().hash() + 1L);
    }

    /// Visits elements in order while the visitor returns true, and returns whether it always did.
    private boolean visitFrom(int minHash, int shift, Predicate<E> visitor) {
        int bit = bit(minHash, shift);
        int start = Integer.bitCount(bitmap & (bit - 1));
        for (int i = start; i < slots.length; i++) {
            if (slots[i] instanceof HashTrie<?> child) {
                boolean isOnPath = i == start && (bitmap & bit) != 0;
                if (!((HashTrie<E>) child)
                        .visitFrom(isOnPath ? minHash : 0, shift - BITS, visitor)) {
                    return false;
                }
            } else if (((E) slots[i]).hash() >= minHash && !visitor.test((E) slots[i])) {
                return false;
            }
        }
        return true;
    }

    /// Returns the slot for a key, or the complement of where to insert one.
    private int slotOf(byte[] key, int hash, int shift) {
        if (shift >= 0) {
            int bit = bit(hash, shift);
            int at = Integer.bitCount(bitmap & (bit - 1));
            return (bitmap & bit) != 0 ? at : ~at;
        }
        for (int i = 0; i < slots.length; i++) {
            int order = Arrays.compareUnsigned(((Keyed) slots[i]).key(), key);
            if (order >= 0) {
                return order == 0 ? i : ~i;
            }
        }
        return ~slots.length;
    }

    private HashTrie<E> withSlot(int at, Object slot) {
        return new HashTrie<>(
                bitmap,
                size - sizeOf(slots[at]) + sizeOf(slot),
                SlotArrays.replace(slots, at, slot));
    }

    private static int bit(int hash, int shift) {
        return shift < 0 ? 0 : 1 << ((hash >>> shift) & 31);
    }

    private static int sizeOf(Object slot) {
        return slot instanceof HashTrie<?> child ? child.size : 1;
    }
}
