package io.mainstay.common.memory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the memory of one use, such as Kafka's fetch responses. Its limit falls while other pools
/// of the [MemoryTree] or the stored state grow, so the pool may be above it. Thread-safe.
///
/// An empty pool admits a waiter of any size. So a waiter always has a holder that will wake it,
/// provided that nobody waits while it holds a part of the same request.
public final class MemoryPool {

    /// The unit of [#resize].
    private static final int STEP_SHIFT = 12;

    /// Each [part][#partOf] may have this fraction of the pool's limit, however large the others are.
    public static final int PART_GUARANTEE_DIVISOR = 8;

    private final AtomicLong usedBytes = new AtomicLong();
    private final @Nullable MemoryPool parent;
    private final Map<String, MemoryPool> parts = new ConcurrentSkipListMap<>();
    private final long reportBytes;
    private final Runnable onChanged;

    /// The bytes that each waiter expects to take, oldest first. Guarded by `this`.
    private final Map<Runnable, Long> waiters = new LinkedHashMap<>();

    private volatile boolean hasWaiters;
    private volatile boolean hasRejected;
    private volatile boolean hasDisconnected;
    private volatile long limitBytes;
    private volatile long reportedBytes;
    private volatile Runnable shrinker = () -> {};

    /// @param onChanged runs when the use has changed by `reportBytes` since the last [#report]
    MemoryPool(long reportBytes, Runnable onChanged) {
        this(null, reportBytes, onChanged);
    }

    private MemoryPool(@Nullable MemoryPool parent, long reportBytes, Runnable onChanged) {
        this.parent = parent;
        this.reportBytes = reportBytes;
        this.onChanged = onChanged;
    }

    /// Returns a pool with a fixed limit that belongs to no tree.
    public static MemoryPool withLimit(long bytes) {
        MemoryPool pool = new MemoryPool(Long.MAX_VALUE, () -> {});
        pool.setLimit(bytes);
        return pool;
    }

    /// Returns the part of one protocol or state machine. It may take what the other parts leave, and
    /// always its guaranteed fraction. So clients that fill the pool do not stop those of other parts.
    public MemoryPool partOf(String owner) {
        return parts.computeIfAbsent(owner, _ -> new MemoryPool(this, Long.MAX_VALUE, () -> {}));
    }

    /// Returns the parts by owner.
    public Map<String, MemoryPool> parts() {
        return Collections.unmodifiableMap(parts);
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    public long limitBytes() {
        if (parent == null) {
            return limitBytes;
        }
        long othersBytes = Math.max(0, parent.usedBytes() - usedBytes());
        return Math.max(
                parent.limitBytes / PART_GUARANTEE_DIVISOR, parent.limitBytes - othersBytes);
    }

    public boolean isFull() {
        return usedBytes.get() >= limitBytes();
    }

    /// Whether the pool holds twice its limit. The amounts that each client may use in a full pool end
    /// here, because there can be any number of clients.
    public boolean isOverdrawn() {
        return usedBytes.get() / 2 >= limitBytes();
    }

    /// Returns whether the pool is full, or has rejected a request since the last call.
    public boolean takeShortage() {
        boolean wasShort = hasRejected;
        hasRejected = false;
        return wasShort || isFull();
    }

    /// Records that a client loses its connection because the pool has no room for it.
    public void onDisconnect() {
        (parent == null ? this : parent).hasDisconnected = true;
    }

    /// Returns whether [#onDisconnect] was called since the last call.
    public boolean takeDisconnect() {
        if (!hasDisconnected) {
            return false;
        }
        hasDisconnected = false;
        return true;
    }

    /// Counts memory regardless of the limit.
    ///
    /// @param bytes negative for a release, which may run waiters on this thread
    public void add(long bytes) {
        onCounted(usedBytes.addAndGet(bytes), bytes);
        if (bytes < 0) {
            wakeWaiters();
        }
    }

    public void release(long bytes) {
        add(-bytes);
    }

    /// Counts a holder's change of size in whole steps of 4 KiB, so that most calls touch no
    /// shared state.
    public void resize(long beforeBytes, long afterBytes) {
        long steps = (afterBytes >> STEP_SHIFT) - (beforeBytes >> STEP_SHIFT);
        if (steps != 0) {
            add(steps << STEP_SHIFT);
        }
    }

    /// Counts the bytes if they are within the limit.
    public boolean tryAdd(long bytes) {
        return tryAdd(bytes, -1);
    }

    /// Counts the bytes if they are within the limit, or if nobody else holds any.
    ///
    /// @param ownBytes the bytes that the caller holds already
    public boolean tryAdd(long bytes, long ownBytes) {
        while (true) {
            long used = usedBytes.get();
            if (used > ownBytes && used + bytes > limitBytes()) {
                (parent == null ? this : parent).hasRejected = true;
                return false;
            }
            if (usedBytes.compareAndSet(used, used + bytes)) {
                onCounted(used + bytes, bytes);
                return true;
            }
        }
    }

    /// Like [#tryAdd(long)], but counts nothing. For a holder that counts through [#resize].
    public boolean wouldAdmit(long bytes) {
        if (usedBytes.get() + bytes <= limitBytes()) {
            return true;
        }
        (parent == null ? this : parent).hasRejected = true;
        return false;
    }

    /// Counts the bytes unless the pool is full. The last request exceeds the limit, so that small
    /// ones cannot starve a large one.
    ///
    /// @param bytes positive
    public boolean addUnlessFull(long bytes) {
        return tryAdd(bytes, limitBytes() - 1);
    }

    /// Returns whether [#tryAdd] with no own bytes would succeed. If not, see [#whenRoom].
    public boolean hasRoomOrWait(long bytes, Runnable waiter) {
        if (hasRoom(bytes)) {
            return true;
        }
        whenRoom(waiter, 0);
        return hasRoom(bytes);
    }

    private boolean hasRoom(long bytes) {
        long used = usedBytes.get();
        return used == 0 || used + bytes <= limitBytes();
    }

    /// Runs the waiter once, on any thread, after a release that leaves the pool below its limit.
    /// The caller must check again for room, because that release may just have happened.
    ///
    /// @param expectedBytes a release wakes only as many waiters as this leaves room for
    public synchronized void whenRoom(Runnable waiter, long expectedBytes) {
        waiters.put(waiter, expectedBytes);
        hasWaiters = true;
    }

    public synchronized void cancel(Runnable waiter) {
        waiters.remove(waiter);
    }

    /// Runs the waiters for which there is room.
    public void wakeWaiters() {
        if (hasWaiters && !isFull()) {
            takeDueWaiters().forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> takeDueWaiters() {
        List<Runnable> due = new ArrayList<>();
        long roomBytes = limitBytes() - usedBytes.get();
        Iterator<Map.Entry<Runnable, Long>> oldest = waiters.entrySet().iterator();
        while (roomBytes > 0 && oldest.hasNext()) {
            Map.Entry<Runnable, Long> waiter = oldest.next();
            due.add(waiter.getKey());
            roomBytes -= waiter.getValue();
            oldest.remove();
        }
        hasWaiters = !waiters.isEmpty();
        return due;
    }

    /// Sets the task that evicts from a cache. [MemoryTree#maintain] runs it while the pool is above
    /// its limit.
    public void shrinkWith(Runnable task) {
        shrinker = task;
    }

    void maintain() {
        if (usedBytes.get() > limitBytes) {
            shrinker.run();
        }
        wakeWaiters();
        parts.values().forEach(MemoryPool::wakeWaiters);
    }

    private void onCounted(long used, long change) {
        if (parent != null) {
            parent.onCounted(parent.usedBytes.addAndGet(change), change);
        } else if (Math.abs(used - reportedBytes) >= reportBytes) {
            onChanged.run();
        }
    }

    /// Returns the use on which the limits of the other pools will be based.
    long report() {
        long used = usedBytes.get();
        // Most pools are unchanged, and a write would evict their fields from the caches of other
        // cores.
        if (reportedBytes != used) {
            reportedBytes = used;
        }
        return used;
    }

    void setLimit(long bytes) {
        if (limitBytes != bytes) {
            limitBytes = bytes;
        }
    }
}
