package io.mainstay.topics.compact;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Maps each key to the offset of its latest record, in a fixed amount of memory. A key is
/// represented by half of its SHA-256 hash, so an entry takes 24 bytes regardless of key length.
/// Not thread-safe.
public final class KeyOffsetMap {

    private static final int LONGS_PER_SLOT = 3;

    /// The maximum load factor, in quarters.
    private static final int MAX_LOAD_QUARTERS = 3;

    /// Per slot: two longs of key hash, then the offset plus one, so that 0 marks an empty slot.
    private final long[] slots;

    private final int capacity;
    private final int maxKeys;
    private final MessageDigest digest;
    private int count;

    /// @param bytes the heap to use; the minimum is a few hundred bytes
    public KeyOffsetMap(long bytes) {
        this.capacity =
                Math.clamp(
                        bytes / (LONGS_PER_SLOT * Long.BYTES),
                        16,
                        Integer.MAX_VALUE / LONGS_PER_SLOT - 1);
        this.maxKeys = (int) ((long) capacity * MAX_LOAD_QUARTERS / 4);
        this.slots = new long[capacity * LONGS_PER_SLOT];
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }

    /// Returns the number of keys that can still be added.
    public int remainingCapacity() {
        return maxKeys - count;
    }

    /// Offsets for the same key must be added in ascending order.
    public void put(ByteBuffer key, long offset) {
        int at = find(key);
        if (slots[at + 2] == 0) {
            count++;
        }
        slots[at + 2] = offset + 1;
    }

    /// Whether no newer record with that key is known.
    public boolean isLatest(ByteBuffer key, long offset) {
        return slots[find(key) + 2] <= offset + 1;
    }

    /// Returns the key's slot. For a new key, returns an empty slot and writes the hash into it.
    private int find(ByteBuffer key) {
        digest.update(key.duplicate());
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        long high = hash.getLong();
        long low = hash.getLong();
        int slot = (int) Long.remainderUnsigned(high, capacity);
        while (true) {
            int at = slot * LONGS_PER_SLOT;
            if (slots[at + 2] == 0) {
                slots[at] = high;
                slots[at + 1] = low;
                return at;
            }
            if (slots[at] == high && slots[at + 1] == low) {
                return at;
            }
            slot = slot + 1 == capacity ? 0 : slot + 1;
        }
    }
}
