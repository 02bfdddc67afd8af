package io.mainstay.client.balance;

/// A 64-bit string hash that is the same in every process.
final class StableHash {

    private StableHash() {}

    /// FNV-1a over the characters, followed by a mix, because FNV alone gives short strings similar
    /// upper bits.
    static long of(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return mix(hash);
    }

    /// The finalizer of SplitMix64 (Steele, Lea and Flood 2014).
    static long mix(long hash) {
        long mixed = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    /// Maps a hash to the open interval (0, 1).
    static double toUnitInterval(long hash) {
        return ((hash >>> 11) + 0.5) * 0x1.0p-53;
    }
}
