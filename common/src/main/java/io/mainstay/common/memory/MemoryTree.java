package io.mainstay.common.memory;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Divides the memory of a node; available from `Platform` and `NodeServices`. Thread-safe.
///
/// ```
/// smallest heap of the cluster → stored state → one StoreMemory for each StoreKind
/// the rest of this node's heap, and its direct memory → one MemoryPool for each PoolKind
/// ```
/// Each store has a guaranteed minimum, which the others cannot borrow. Above it, a store may grow
/// while it is smaller than [#SIZE_PER_FREE_BYTE] times the free memory (dynamic thresholds, as in
/// the shared buffers of network switches). So the largest store is rejected first, and leaves
/// room for the smaller ones. The pools yield to the stores; see [PoolBalancer].
public final class MemoryTree {

    /// The default share of stored state. A replica holds the old and the new state while it installs
    /// a snapshot, and the Serial collector's old generation has only two thirds of the heap.
    public static final int STATE_PERCENT = 40;

    /// Each store is guaranteed this fraction of the memory for stored state. All minimums together
    /// leave one store a third of the heap.
    private static final int MINIMUM_DIVISOR = 130;

    private static final int SIZE_PER_FREE_BYTE = 20;

    /// Leaves one store a quarter of the heap.
    private static final int MIN_STATE_PERCENT = 30;

    private final JvmMemory jvm;
    private final PoolBalancer pools;
    private final long configuredStateBytes;
    private final List<StoreMemory> stores;
    private volatile long peerHeapBytes = Long.MAX_VALUE;

    /// @param stateBytes the memory for stored state; 0 for [#STATE_PERCENT] of the smallest heap
    public MemoryTree(JvmMemory jvm, long stateBytes) {
        this.jvm = jvm;
        this.pools = new PoolBalancer(jvm);
        this.configuredStateBytes = stateBytes;
        this.stores =
                Arrays.stream(StoreKind.values()).map(kind -> new StoreMemory(this, kind)).toList();
    }

    /// Returns a tree for this JVM's heap. See the constructor.
    public static MemoryTree ofJvm(long stateBytes) {
        return new MemoryTree(JvmMemory.current(), stateBytes);
    }

    public JvmMemory jvm() {
        return jvm;
    }

    public PoolBalancer pools() {
        return pools;
    }

    public MemoryPool pool(PoolKind kind) {
        return Objects.requireNonNull(pools.byKind().get(kind));
    }

    /// Adapts the pools to the stored state, shrinks caches and wakes waiters. Call it periodically,
    /// without a lock.
    public void maintain() {
        long usedBytes = 0;
        for (StoreMemory store : stores) {
            store.maintain();
            usedBytes += store.recentUsedBytes();
        }
        pools.maintain(usedBytes);
    }

    /// Sets the smallest heap among the other nodes; `Long.MAX_VALUE` if none is known.
    public void setSmallestPeerHeap(long bytes) {
        peerHeapBytes = bytes;
    }

    /// Returns this node's max heap.
    public long heapBytes() {
        return jvm.heapBytes();
    }

    public long smallestHeapBytes() {
        return Math.min(heapBytes(), peerHeapBytes);
    }

    public List<StoreMemory> stores() {
        return stores;
    }

    public StoreMemory store(StoreKind kind) {
        return stores.stream().filter(store -> store.kind() == kind).findFirst().orElseThrow();
    }

    public long stateLimitBytes() {
        return configuredStateBytes > 0 ? configuredStateBytes : defaultStateBytes();
    }

    /// On a small heap, the Serial collector's old generation has no room for [#STATE_PERCENT].
    private long defaultStateBytes() {
        long heap = smallestHeapBytes();
        long bytes = heap / 100 * STATE_PERCENT;
        if (jvm.tenuredBytes() == jvm.heapBytes()) {
            return bytes;
        }
        long tenured = (long) ((double) heap * jvm.tenuredBytes() / jvm.heapBytes());
        long room =
                tenured / 100 * PoolBalancer.HEAP_PERCENT
                        - PoolBalancer.IDLE_HEAP_BYTES
                        - heap / PoolBalancer.MIN_HEAP_DIVISOR;
        return Math.clamp(room, heap / 100 * MIN_STATE_PERCENT, bytes);
    }

    public long stateUsedBytes() {
        return stores.stream().mapToLong(StoreMemory::usedBytes).sum();
    }

    /// Returns the heap that a joining node needs for the stored state. It is never more than the
    /// present nodes have, so that a node can be replaced while the state exceeds its limit.
    public long heapBytesToJoin() {
        return Math.min(smallestHeapBytes(), 2 * stateUsedBytes());
    }

    public long minimumBytes() {
        return Math.ceilDiv(stateLimitBytes(), MINIMUM_DIVISOR);
    }

    /// Returns the size that a store can reach while the others are empty.
    public long maxShareBytes() {
        long minimum = minimumBytes();
        return shareOf(stateLimitBytes() - (stores.size() - 1) * minimum, minimum);
    }

    /// Returns the size that a store can reach beside the others.
    long shareBytes(StoreMemory store) {
        long minimum = minimumBytes();
        long available = stateLimitBytes();
        for (int i = 0; i < stores.size(); i++) {
            StoreMemory other = stores.get(i);
            if (other.kind() != store.kind()) {
                available -= Math.max(minimum, other.recentUsedBytes() + other.reservedBytes());
            }
        }
        return shareOf(available, minimum);
    }

    private static long shareOf(long availableBytes, long minimumBytes) {
        return Math.max(
                minimumBytes, availableBytes / (SIZE_PER_FREE_BYTE + 1) * SIZE_PER_FREE_BYTE);
    }
}
