package io.mainstay.common;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// An immutable hash map with cheap modified copies: a hash array mapped trie (Bagwell, "Ideal Hash
/// Trees", 2001). A change copies the nodes on the path to the entry, about log32(size) nodes of at
/// most 32 references each, and shares all others. Reads neither lock nor allocate.
///
/// The iteration order is undefined, so state machines must sort what they write.
///
/// @param <K> the key type, with `equals` and a well-distributed `hashCode`
public final class PersistentMap<K, V> {

    private static final int BITS = 5;
    private static final PersistentMap<?, ?> EMPTY = new PersistentMap<>(0, Node.EMPTY);

    private final int size;
    private final Node root;

    private PersistentMap(int size, Node root) {
        this.size = size;
        this.root = root;
    }

    @SuppressWarnings("unchecked")
    public static <K, V> PersistentMap<K, V> empty() {
        return (PersistentMap<K, V>) EMPTY;
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public @Nullable V get(K key) {
        int hash = spread(key);
        Node node = root;
        for (int shift = 0; ; shift += BITS) {
            Object found = node.slotForHash(hash, shift);
            if (found instanceof Node next) {
                node = next;
            } else {
                return found instanceof Entry entry ? find(entry, hash, key) : null;
            }
        }
    }

    @SuppressWarnings("unchecked")
    private @Nullable V find(Entry first, int hash, K key) {
        if (first.hash == hash) {
            for (@Nullable Entry entry = first; entry != null; entry = entry.next) {
                if (entry.key.equals(key)) {
                    return (V) entry.value;
                }
            }
        }
        return null;
    }

    /// Returns a map in which `key` maps to `value`.
    public PersistentMap<K, V> with(K key, V value) {
        boolean isNew = get(key) == null;
        int hash = spread(key);
        return new PersistentMap<>(isNew ? size + 1 : size, root.with(hash, 0, key, value));
    }

    /// Returns a map without `key`, or this map if the key is absent.
    public PersistentMap<K, V> without(K key) {
        if (get(key) == null) {
            return this;
        }
        return size == 1
                ? empty()
                : new PersistentMap<>(size - 1, root.without(spread(key), 0, key));
    }

    @SuppressWarnings("unchecked")
    public void forEach(BiConsumer<? super K, ? super V> action) {
        root.forEach((BiConsumer<Object, Object>) action);
    }

    /// Reports the values that differ from an earlier map. Shared nodes are skipped, so the cost
    /// grows with the number of changes. An unchanged value may be reported as both removed and
    /// added.
    @SuppressWarnings("unchecked")
    public void diff(
            PersistentMap<K, V> before, Consumer<? super V> removed, Consumer<? super V> added) {
        diff(before.root, root, (Consumer<Object>) removed, (Consumer<Object>) added);
    }

    private static void diff(
            @Nullable Object before,
            @Nullable Object after,
            Consumer<Object> removed,
            Consumer<Object> added) {
        if (before == after) {
            return;
        }
        if (before instanceof Node earlier && after instanceof Node later) {
            for (int bits = earlier.bitmap | later.bitmap; bits != 0; ) {
                int bit = Integer.lowestOneBit(bits);
                bits ^= bit;
                diff(earlier.slotForBit(bit), later.slotForBit(bit), removed, added);
            }
        } else {
            Node.forEach(before, (key, value) -> removed.accept(value));
            Node.forEach(after, (key, value) -> added.accept(value));
        }
    }

    /// A copy of the values.
    public List<V> values() {
        List<V> values = new ArrayList<>(size);
        forEach((key, value) -> values.add(value));
        return values;
    }

    /// A copy of the keys.
    public List<K> keys() {
        List<K> keys = new ArrayList<>(size);
        forEach((key, value) -> keys.add(key));
        return keys;
    }

    private static int spread(Object key) {
        int hash = key.hashCode() * 0x9E3779B1;
        return hash ^ (hash >>> 15);
    }

    /// @param next the next entry with the same hash
    private record Entry(int hash, Object key, Object value, @Nullable Entry next) {

        Entry with(Object otherKey, Object otherValue) {
            return new Entry(hash, otherKey, otherValue, without(otherKey));
        }

        @Nullable Entry without(Object otherKey) {
            // Not recursive: clients choose the keys, and with them the length of the chain.
            Entry rest = null;
            for (Entry entry = this; entry != null; entry = entry.next) {
                if (!entry.key.equals(otherKey)) {
                    rest = new Entry(hash, entry.key, entry.value, rest);
                }
            }
            return rest;
        }
    }

    private static final class Node {

        static final Node EMPTY = new Node(0, new Object[0]);

        /// One bit for each of the 32 slots that is occupied.
        private final int bitmap;

        /// The entries or child nodes of the occupied slots, in bit order.
        private final Object[] slots;

        Node(int bitmap, Object[] slots) {
            this.bitmap = bitmap;
            this.slots = slots;
        }

        private static int bit(int hash, int shift) {
            return 1 << ((hash >>> shift) & 31);
        }

        private int index(int bit) {
            return Integer.bitCount(bitmap & (bit - 1));
        }

        @Nullable Object slotForHash(int hash, int shift) {
            int bit = bit(hash, shift);
            return (bitmap & bit) == 0 ? null : slots[index(bit)];
        }

        /// Returns the slot's content, or `null` if the slot is empty.
        @Nullable Object slotForBit(int bit) {
            return (bitmap & bit) == 0 ? null : slots[index(bit)];
        }

        Node with(int hash, int shift, Object key, Object value) {
            int bit = bit(hash, shift);
            int index = index(bit);
            if ((bitmap & bit) == 0) {
                Object[] grown = new Object[slots.length + 1];
                System.arraycopy(slots, 0, grown, 0, index);
                System.arraycopy(slots, index, grown, index + 1, slots.length - index);
                grown[index] = new Entry(hash, key, value, null);
                return new Node(bitmap | bit, grown);
            }
            return replaced(index, insertIntoSlot(slots[index], hash, shift, key, value));
        }

        private static Object insertIntoSlot(
                Object existing, int hash, int shift, Object key, Object value) {
            if (existing instanceof Node node) {
                return node.with(hash, shift + BITS, key, value);
            }
            Entry entry = (Entry) existing;
            if (entry.hash == hash) {
                return entry.with(key, value);
            }
            // The two hashes are equal up to this level: push the existing entry down one level.
            int nextShift = shift + BITS;
            Node child = new Node(bit(entry.hash, nextShift), new Object[] {entry});
            return child.with(hash, nextShift, key, value);
        }

        /// @param key must be present
        Node without(int hash, int shift, Object key) {
            int bit = bit(hash, shift);
            int index = index(bit);
            @Nullable Object remaining =
                    slots[index] instanceof Node node
                            ? node.without(hash, shift + BITS, key)
                            : ((Entry) slots[index]).without(key);
            if (remaining instanceof Node node && node.slots.length == 1) {
                // Collapse a node that has a single entry, to keep paths short.
                remaining = node.slots[0] instanceof Entry ? node.slots[0] : remaining;
            }
            return remaining == null ? removed(bit, index) : replaced(index, remaining);
        }

        private Node replaced(int index, Object slot) {
            Object[] changed = slots.clone();
            changed[index] = slot;
            return new Node(bitmap, changed);
        }

        private Node removed(int bit, int index) {
            Object[] shrunk = new Object[slots.length - 1];
            System.arraycopy(slots, 0, shrunk, 0, index);
            System.arraycopy(slots, index + 1, shrunk, index, shrunk.length - index);
            return new Node(bitmap & ~bit, shrunk);
        }

        void forEach(BiConsumer<Object, Object> action) {
            for (Object slot : slots) {
                forEach(slot, action);
            }
        }

        static void forEach(@Nullable Object slot, BiConsumer<Object, Object> action) {
            if (slot instanceof Node node) {
                node.forEach(action);
            } else {
                for (@Nullable Entry e = (Entry) slot; e != null; e = e.next) {
                    action.accept(e.key, e.value);
                }
            }
        }
    }
}
