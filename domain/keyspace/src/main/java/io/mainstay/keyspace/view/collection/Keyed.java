package io.mainstay.keyspace.view.collection;

import java.util.Arrays;

/// An element of a [HashTrie] or [MemberMap].
public abstract class Keyed implements Weighted {

    private final byte[] key;
    private final int hash;

    protected Keyed(byte[] key, int hash) {
        this.key = key;
        this.hash = hash;
    }

    public final byte[] key() {
        return key;
    }

    public final int hash() {
        return hash;
    }

    final boolean hasKey(byte[] otherKey, int otherHash) {
        return hash == otherHash && Arrays.equals(key, otherKey);
    }
}
