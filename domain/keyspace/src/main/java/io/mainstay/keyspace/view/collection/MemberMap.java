package io.mainstay.keyspace.view.collection;

import io.mainstay.common.collection.SlotArrays;
import io.mainstay.common.collection.Weighted;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The fields of a hash or the members of a set.
///
/// A small map is an array in insertion order, as in Redis, whose users have come to rely on that
/// order. A map that outgrows [#MAX_COMPACT_SIZE] becomes a [HashTrie] and stays one.
@SuppressWarnings("unchecked")
public final class MemberMap<E extends Keyed> implements Weighted {

    public static final int MAX_COMPACT_SIZE = 128;

    private static final Object[] NO_SLOTS = {};

    private final Object[] slots;
    private final @Nullable HashTrie<E> trie;
    private final long usedBytes;

    private MemberMap(Object[] slots, @Nullable HashTrie<E> trie, long usedBytes) {
        this.slots = slots;
        this.trie = trie;
        this.usedBytes = usedBytes;
    }

    public static <E extends Keyed> MemberMap<E> empty(boolean isCompact) {
        return new MemberMap<E>(NO_SLOTS, isCompact ? null : HashTrie.empty(), 0);
    }

    public boolean isCompact() {
        return trie == null;
    }

    public int size() {
        return trie == null ? slots.length : trie.size();
    }

    @Override
    public long usedBytes() {
        return usedBytes;
    }

    public @Nullable E get(byte[] key, int hash) {
        if (trie != null) {
            return trie.get(key, hash);
        }
        int at = slotOf(key, hash);
        return at < 0 ? null : (E) slots[at];
    }

    public E at(int index) {
        return trie == null ? (E) slots[index] : trie.at(index);
    }

    /// Adds the element, or replaces the one with its key.
    public MemberMap<E> with(E element) {
        return with(element, slots.length);
    }

    /// Like [#with(Keyed)], but a compact map inserts a new key at `index`.
    public MemberMap<E> with(E element, int index) {
        E old = get(element.key(), element.hash());
        long bytes = usedBytes + element.usedBytes() - (old == null ? 0 : old.usedBytes());
        if (trie != null) {
            return new MemberMap<>(NO_SLOTS, trie.with(element), bytes);
        }
        if (old != null) {
            return new MemberMap<>(
                    SlotArrays.replace(slots, slotOf(old.key(), old.hash()), element), null, bytes);
        }
        if (slots.length < MAX_COMPACT_SIZE) {
            return new MemberMap<>(SlotArrays.insert(slots, index, element), null, bytes);
        }
        HashTrie<E> grown = HashTrie.empty();
        for (Object slot : slots) {
            grown = grown.with((E) slot);
        }
        return new MemberMap<>(NO_SLOTS, grown.with(element), bytes);
    }

    /// Removes an element of this map.
    public MemberMap<E> without(E element) {
        long bytes = usedBytes - element.usedBytes();
        if (trie != null) {
            return new MemberMap<>(NO_SLOTS, trie.without(element), bytes);
        }
        int at = slotOf(element.key(), element.hash());
        return new MemberMap<>(SlotArrays.remove(slots, at, at + 1), null, bytes);
    }

    public void forEach(Consumer<? super E> action) {
        if (trie != null) {
            trie.forEach(action);
        }
        for (Object slot : slots) {
            action.accept((E) slot);
        }
    }

    public List<E> toList() {
        List<E> all = new ArrayList<>(size());
        forEach(all::add);
        return all;
    }

    /// Returns one step of a scan. A compact map has only one.
    public HashTrie.Page<E> scan(long cursor, long count) {
        return trie == null ? new HashTrie.Page<>(toList(), 0) : trie.scan(cursor, count);
    }

    private int slotOf(byte[] key, int hash) {
        for (int i = 0; i < slots.length; i++) {
            if (((Keyed) slots[i]).hasKey(key, hash)) {
                return i;
            }
        }
        return -1;
    }
}
