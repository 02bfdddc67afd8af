package io.mainstay.kv.api;

/// The properties of a lease that its client chooses.
///
/// @param id unique in its store; a grant with 0 gets an unused one
/// @param ttlMs the lease expires after this long without a keep-alive; 0 for never
/// @param releasesKeys whether its end detaches its keys instead of deleting them
/// @param lockDelayMs how long its keys [cannot be locked][KvView#isLockDelayed] after its end
/// @param attributes opaque to the store
@SuppressWarnings("ArrayRecordComponent")
public record KvLeaseTerms(
        long id, long ttlMs, boolean releasesKeys, long lockDelayMs, byte[] attributes) {

    /// As in etcd. It still fits a `long` in nanoseconds.
    public static final long MAX_TTL_MS = 9_000_000_000_000L;

    /// Returns the terms of a lease whose end deletes its keys.
    public static KvLeaseTerms of(long id, long ttlMs) {
        return new KvLeaseTerms(id, ttlMs, false, 0, new byte[0]);
    }

    public KvLeaseTerms withId(long newId) {
        return new KvLeaseTerms(newId, ttlMs, releasesKeys, lockDelayMs, attributes);
    }
}
