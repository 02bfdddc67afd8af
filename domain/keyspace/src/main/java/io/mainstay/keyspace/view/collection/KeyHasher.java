package io.mainstay.keyspace.view.collection;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// SipHash-1-3 with a secret seed, so that clients cannot choose keys that collide.
public record KeyHasher(long seed0, long seed1) {

    public static final int HASH_BITS = 30;

    private static final int FINAL_ROUNDS = 3;
    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// Returns a hash of [#HASH_BITS] bits.
    public int hash(byte[] key) {
        long v0 = seed0 ^ 0x736f6d6570736575L;
        long v1 = seed1 ^ 0x646f72616e646f6dL;
        long v2 = seed0 ^ 0x6c7967656e657261L;
        long v3 = seed1 ^ 0x7465646279746573L;
        int words = key.length / Long.BYTES;
        for (int round = 0; round <= words + FINAL_ROUNDS; round++) {
            long word = 0;
            if (round < words) {
                word = (long) WORDS.get(key, round * Long.BYTES);
            } else if (round == words) {
                word = lastWord(key);
            } else if (round == words + 1) {
                v2 ^= 0xff;
            }
            v3 ^= word;
            v0 += v1;
            v2 += v3;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 = Long.rotateLeft(v0, 32) + v3;
            v2 += v1;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v2 = Long.rotateLeft(v2, 32);
            v0 ^= word;
        }
        return (int) ((v0 ^ v1 ^ v2 ^ v3) >>> (Long.SIZE - HASH_BITS));
    }

    private static long lastWord(byte[] key) {
        long word = (long) key.length << 56;
        for (int i = key.length & ~7; i < key.length; i++) {
            word |= (key[i] & 0xffL) << ((i & 7) * Byte.SIZE);
        }
        return word;
    }
}
