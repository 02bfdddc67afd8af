package io.mainstay.kernel.group;

import java.util.concurrent.atomic.AtomicLong;

/// The byte counts of one replica. Thread-safe.
public final class ReplicaSize {

    private final AtomicLong fetchedBytes = new AtomicLong();
    private volatile long storedBytes;

    /// Returns the size of the live payloads plus the state in the latest snapshot. About a second
    /// old.
    public long storedBytes() {
        return storedBytes;
    }

    public void setStoredBytes(long bytes) {
        storedBytes = bytes;
    }

    /// Returns the bytes of payloads and files that this process fetched for snapshots of a leader.
    public long fetchedBytes() {
        return fetchedBytes.get();
    }

    public void onFetched(int bytes) {
        fetchedBytes.addAndGet(bytes);
    }
}
