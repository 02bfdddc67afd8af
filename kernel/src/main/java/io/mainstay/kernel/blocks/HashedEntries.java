package io.mainstay.kernel.blocks;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/// The layout of the entries of an [ExpiringMap]. An array holds consecutive entries, ordered by
/// hash, and `at` is the index of an entry's first long.
///
/// ```
/// first 128 bits of the key's SHA-256 | time (48 bits), value length (16 bits) | value, padded
/// ```
final class HashedEntries {
    static final int HEADER_LONGS = 3;
    private static final int LENGTH_BITS = 16;

    private HashedEntries() {}

    /// Returns the hash of a key, which compares like an entry.
    static long[] hash(String key) {
        try {
            ByteBuffer hash =
                    ByteBuffer.wrap(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(key.getBytes(StandardCharsets.UTF_8)));
            return new long[] {hash.getLong(), hash.getLong()};
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK lacks the required algorithm SHA-256", e);
        }
    }

    static long[] encode(String key, long timeMs, ByteBuffer value) {
        int valueLongs = Math.ceilDiv(value.remaining(), Long.BYTES);
        long[] entry = Arrays.copyOf(hash(key), HEADER_LONGS + valueLongs);
        entry[2] = (timeMs << LENGTH_BITS) | value.remaining();
        ByteBuffer padded = ByteBuffer.allocate(valueLongs * Long.BYTES).put(value.duplicate());
        padded.clear().asLongBuffer().get(entry, HEADER_LONGS, valueLongs);
        return entry;
    }

    static int compare(long[] one, int at, long[] other, int otherAt) {
        return one[at] != other[otherAt]
                ? Long.compare(one[at], other[otherAt])
                : Long.compare(one[at + 1], other[otherAt + 1]);
    }

    static long timeMs(long[] entries, int at) {
        return entries[at + 2] >> LENGTH_BITS;
    }

    private static int valueBytes(long[] entries, int at) {
        return (int) (entries[at + 2] & ((1 << LENGTH_BITS) - 1));
    }

    /// Returns the index after an entry.
    static int next(long[] entries, int at) {
        return at + HEADER_LONGS + Math.ceilDiv(valueBytes(entries, at), Long.BYTES);
    }

    /// Returns the value of an array's only entry.
    static ByteBuffer value(long[] entry) {
        int valueLongs = entry.length - HEADER_LONGS;
        ByteBuffer value = ByteBuffer.allocate(valueLongs * Long.BYTES);
        value.asLongBuffer().put(entry, HEADER_LONGS, valueLongs);
        return value.limit(valueBytes(entry, 0));
    }

    /// Returns a copy of the entry with this hash, or null.
    static long @Nullable [] find(long[] entries, long[] hash) {
        for (int at = 0; at < entries.length && entries[at] <= hash[0]; at = next(entries, at)) {
            if (compare(entries, at, hash, 0) == 0) {
                return Arrays.copyOfRange(entries, at, next(entries, at));
            }
        }
        return null;
    }
}
