package io.mainstay.common.memory;

/// One holder's part of a [MemoryPool], such as a connection's. Closing it releases everything, and
/// later calls count nothing. Thread-safe.
public final class MemoryAccount implements AutoCloseable {

    private final MemoryPool pool;
    private final Runnable onRoom;

    // Guarded by this. A release is passed to the pool outside the lock, because it runs waiters.
    private long heldBytes;
    private boolean isClosed;

    public MemoryAccount(MemoryPool pool) {
        this(pool, () -> {});
    }

    /// @param onRoom runs on any thread when the pool may have room again after a wait
    public MemoryAccount(MemoryPool pool, Runnable onRoom) {
        this.pool = pool;
        this.onRoom = onRoom;
    }

    public MemoryPool pool() {
        return pool;
    }

    public synchronized long heldBytes() {
        return heldBytes;
    }

    /// Counts memory regardless of the limit.
    public synchronized void add(long bytes) {
        if (!isClosed) {
            pool.add(bytes);
            heldBytes += bytes;
        }
    }

    /// Counts the bytes if they are within the pool's limit.
    public synchronized boolean tryAdd(long bytes) {
        return count(!isClosed && pool.tryAdd(bytes), bytes);
    }

    /// As [#tryAdd], but the pool's only holder may exceed the limit.
    public synchronized boolean tryAddOrBeAlone(long bytes) {
        return count(!isClosed && pool.tryAdd(bytes, heldBytes), bytes);
    }

    /// Counts the bytes unless the pool is full, and otherwise waits.
    public synchronized boolean addOrWait(long bytes) {
        while (!isClosed && hasRoomOrWait()) {
            if (count(pool.addUnlessFull(bytes), bytes)) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether the pool is below its limit, and otherwise waits.
    public boolean hasRoomOrWait() {
        if (!pool.isFull()) {
            return true;
        }
        synchronized (this) {
            return !isClosed && pool.hasRoomOrWait(1, onRoom);
        }
    }

    private boolean count(boolean isAdded, long bytes) {
        if (isAdded) {
            heldBytes += bytes;
        }
        return isAdded;
    }

    /// Releases the bytes, or all if it holds fewer.
    public void release(long bytes) {
        long released;
        synchronized (this) {
            released = Math.min(bytes, heldBytes);
            heldBytes -= released;
        }
        if (released > 0) {
            pool.release(released);
        }
    }

    public void releaseAll() {
        release(Long.MAX_VALUE);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        pool.cancel(onRoom);
        releaseAll();
    }
}
