package io.mainstay.keyspace.api;

import java.util.stream.IntStream;

/// Redis Cluster's mapping from keys to hash slots.
public final class HashSlots {
    public static final int COUNT = 16_384;

    /// In place of a request's slot: it may use every key of its raft group.
    public static final int ANY = COUNT;

    /// In place of a request's slot: it may use no key.
    public static final int NONE = COUNT + 1;

    private static final int CRC16_POLYNOMIAL = 0x1021;
    private static final int[] CRC_BY_BYTE =
            IntStream.range(0, 256).map(HashSlots::crcOf).toArray();

    private HashSlots() {}

    private static int crcOf(int value) {
        int crc = value << Byte.SIZE;
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            crc = (crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : CRC16_POLYNOMIAL);
        }
        return crc;
    }

    /// Returns the CRC-16/XMODEM of the key, or of its `{hash tag}`, modulo the number of slots.
    public static int of(byte[] key) {
        int open = indexOf(key, '{', 0);
        int close = indexOf(key, '}', open + 1);
        boolean hasTag = close < key.length && close > open + 1;
        int end = hasTag ? close : key.length;
        int crc = 0;
        for (int i = hasTag ? open + 1 : 0; i < end; i++) {
            crc = (crc << Byte.SIZE) ^ CRC_BY_BYTE[((crc >> Byte.SIZE) ^ key[i]) & 0xff];
        }
        return crc & (COUNT - 1);
    }

    private static int indexOf(byte[] key, char wanted, int from) {
        int at = from;
        while (at < key.length && key[at] != wanted) {
            at++;
        }
        return at;
    }
}
