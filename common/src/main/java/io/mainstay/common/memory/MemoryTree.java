package io.mainstay.common.memory;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Divides the memory of a node; available from `Platform` and `NodeServices`. Thread-safe.
///
/// ```
/// smallest capacity in the cluster → stored state → one StoreMemory for each StoreKind
/// the rest of this node's heap, and its direct memory → one MemoryPool for each PoolKind
/// ```
/// Each store has a guaranteed minimum, which the others cannot borrow. Above it, a store may grow
/// while it is smaller than [#SIZE_PER_FREE_BYTE] times the free memory (dynamic thresholds, as in
/// the shared buffers of network switches). So the largest store is rejected first, and leaves
/// room for the smaller ones. The pools yield to the stores; see [PoolBalancer].
public final class MemoryTree {

    /// The share of the tenured heap for an idle node, full stores and the pools' minimum. The memory
    /// alarm clears at this level by default.
    private static final int CAPACITY_PERCENT = 75;

    /// The share of a heap that is too small for that rule.
    private static final int MIN_CAPACITY_PERCENT = 30;

    /// A node of the previous release needs room for the old and the new state during a catch-up.
    private static final int PERCENT_BEFORE_FINALIZE = 40;

    /// Each store's guaranteed part of the memory for stored state.
    private static final Share MINIMUM = new Share(130, 1, 2 << 20);

    private static final int SIZE_PER_FREE_BYTE = 20;

    private final JvmMemory jvm;
    private final PoolBalancer pools;
    private final long configuredStateBytes;
    private final List<StoreMemory> stores;
    private final long capacityBytes;
    private final BooleanSupplier isHeapExhausted;
    private volatile long peerHeapBytes = Long.MAX_VALUE;
    private volatile long peerCapacityBytes = Long.MAX_VALUE;
    private volatile BooleanSupplier isFinalized = () -> true;

    /// Creates a tree for a simulated heap, which is never exhausted.
    public MemoryTree(JvmMemory jvm, long stateBytes) {
        this(jvm, stateBytes, () -> false);
    }

    /// @param stateBytes the memory for stored state; 0 for the smallest capacity in the cluster
    public MemoryTree(JvmMemory jvm, long stateBytes, BooleanSupplier isHeapExhausted) {
        this.jvm = jvm;
        this.pools = new PoolBalancer(jvm);
        this.configuredStateBytes = stateBytes;
        this.isHeapExhausted = isHeapExhausted;
        this.capacityBytes =
                Math.max(
                        jvm.heapBytes() / 100 * MIN_CAPACITY_PERCENT,
                        jvm.tenuredBytes() / 100 * CAPACITY_PERCENT
                                - PoolBalancer.IDLE_HEAP_BYTES
                                - jvm.heapBytes() / PoolBalancer.MIN_HEAP_DIVISOR);
        this.stores =
                Arrays.stream(StoreKind.values()).map(kind -> new StoreMemory(this, kind)).toList();
    }

    /// Returns a tree for this JVM's heap. See the constructor.
    public static MemoryTree ofJvm(long stateBytes) {
        return new MemoryTree(JvmMemory.current(), stateBytes, JvmMemory::isHeapExhausted);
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

    /// Sets the smallest heap and capacity among the other nodes; `Long.MAX_VALUE` if none is known.
    public void setSmallestPeer(long heapBytes, long capacityBytes) {
        peerHeapBytes = heapBytes;
        peerCapacityBytes = capacityBytes;
    }

    /// Sets the condition under which the stores may use the whole capacity. Every write tests it.
    public void useCapacityWhen(BooleanSupplier condition) {
        isFinalized = condition;
    }

    /// Returns the stored state that this node's heap can hold.
    public long capacityBytes() {
        return capacityBytes;
    }

    /// See [JvmMemory#isHeapExhausted].
    public boolean isHeapExhausted() {
        return isHeapExhausted.getAsBoolean();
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

    private long defaultStateBytes() {
        long bytes = Math.min(capacityBytes, peerCapacityBytes);
        return isFinalized.getAsBoolean()
                ? bytes
                : Math.min(bytes, smallestHeapBytes() / 100 * PERCENT_BEFORE_FINALIZE);
    }

    /// Returns the size that any store can still add, unless its own max is lower.
    public long roomBytes() {
        return Math.max(0, maxShareBytes() - stateUsedBytes());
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
        return MINIMUM.applyTo(stateLimitBytes());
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
