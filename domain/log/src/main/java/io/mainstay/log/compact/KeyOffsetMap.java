package io.mainstay.log.compact;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Where the newest record of each key is, for as many keys as fit. A key is known by half of its SHA-256, so it takes 24 bytes whatever its length. Not
/// thread-safe.
public final class KeyOffsetMap {

    private static final int LONGS_PER_SLOT = 3;

    /// Share of the slots that are used at most, in quarters.
    private static final int MAX_LOAD_QUARTERS = 3;

    /// Key twice, then the offset and one, so that 0 is an empty slot.
    private final long[] slots;

    private final int capacity;
    private final int maxKeys;
    private final MessageDigest digest;
    private int count;

    /// @param bytes of heap that it takes; at least a few hundred
    public KeyOffsetMap(long bytes) {
        this.capacity = Math.clamp(bytes / (LONGS_PER_SLOT * Long.BYTES), 16, Integer.MAX_VALUE / LONGS_PER_SLOT - 1);
        this.maxKeys = (int) ((long) capacity * MAX_LOAD_QUARTERS / 4);
        this.slots = new long[capacity * LONGS_PER_SLOT];
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }

    /// Keys that may still come.
    public int remainingCapacity() {
        return maxKeys - count;
    }

    /// Offsets of one key come in their order.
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

    /// The slot of the key, or the empty one where it would be; its two longs are written there.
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
