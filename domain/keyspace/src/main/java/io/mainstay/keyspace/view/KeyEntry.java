package io.mainstay.keyspace.view;

import io.mainstay.keyspace.view.collection.Keyed;

/// A key with its value.
public final class KeyEntry extends Keyed {

    public static final long NO_DEADLINE = 0;

    /// A [Value], or the bare bytes of a short string, which saves 24 bytes on most keys.
    private final Object value;

    private final long deadlineMs;
    private final long version;

    public KeyEntry(byte[] key, int hash, Value value, long deadlineMs, long version) {
        super(key, hash, false);
        this.value =
                value instanceof StringValue string && !string.isChunked() ? string.bytes() : value;
        this.deadlineMs = deadlineMs;
        this.version = version;
    }

    public Value value() {
        return value instanceof byte[] bytes ? StringValue.of(bytes) : (Value) value;
    }

    /// Returns the last millisecond in which the key exists, or [#NO_DEADLINE].
    public long deadlineMs() {
        return deadlineMs;
    }

    public boolean hasDeadline() {
        return deadlineMs != NO_DEADLINE;
    }

    public boolean isExpired(long timeMs) {
        return hasDeadline() && timeMs > deadlineMs;
    }

    /// Returns the keyspace's version at the last write to this key.
    public long version() {
        return version;
    }

    @Override
    public long usedBytes() {
        return 76L
                + key().length
                + value().usedBytes()
                + (hasDeadline() ? Database.DEADLINE_BYTES : 0);
    }
}
