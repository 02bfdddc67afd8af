package io.mainstay.kv.api;

import io.mainstay.common.codec.Tag;

import java.util.List;
import java.util.stream.Stream;

/// An atomic operation on keys. All its changes have the same revision.
@SuppressWarnings("ArrayRecordComponent")
public sealed interface KvOperation {

    /// The max nesting of transactions.
    int MAX_DEPTH = 32;

    /// Captures the store in [KvOutcome#view], from which the caller reads.
    ///
    /// @param revision must be readable; 0 for the current one
    @Tag(1)
    record Read(long revision) implements KvOperation {}

    /// Writes a key, and keeps its flags and lock index. With `keepsValue` or `keepsLease` it must exist.
    @Tag(2)
    record Put(byte[] key, byte[] value, long lease, boolean keepsValue, boolean keepsLease)
            implements KvOperation {
        public static Put of(byte[] key, byte[] value, long lease) {
            return new Put(key, value, lease, false, false);
        }
    }

    @Tag(3)
    record Delete(KvRange range) implements KvOperation {}

    /// Runs one of two branches. Nested conditions also see the state before the outermost transaction.
    @Tag(4)
    record Txn(List<KvCompare> conditions, List<KvOperation> success, List<KvOperation> failure)
            implements KvOperation {}

    /// Whether this operation, or one in any of its branches, has that type.
    default boolean contains(Class<? extends KvOperation> type) {
        return type.isInstance(this)
                || (this instanceof Txn txn
                        && Stream.concat(txn.success.stream(), txn.failure.stream())
                                .anyMatch(one -> one.contains(type)));
    }

    default boolean isReadOnly() {
        return !contains(Put.class) && !contains(Delete.class);
    }
}
