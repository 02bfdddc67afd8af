package io.mainstay.keyspace.view.collection;

import io.mainstay.common.collection.Weighted;

import java.util.Arrays;

/// An element of a [HashTrie] or [MemberMap].
public abstract class Keyed implements Weighted {

    private final Object packedKey;
    private final int hash;

    protected Keyed(byte[] key, int hash) {
        this(key, hash, true);
    }

    /// @param packs false if another structure shares the array
    protected Keyed(byte[] key, int hash, boolean packs) {
        this.packedKey = packs ? PackedBytes.pack(key) : key;
        this.hash = hash;
    }

    protected Keyed(Keyed named) {
        this.packedKey = named.packedKey;
        this.hash = named.hash;
    }

    public final byte[] key() {
        return PackedBytes.unpack(packedKey);
    }

    public final int keyLength() {
        return PackedBytes.length(packedKey);
    }

    public final int hash() {
        return hash;
    }

    final boolean hasKey(byte[] otherKey, int otherHash) {
        return hash == otherHash && Arrays.equals(key(), otherKey);
    }
}
