package io.mainstay.common.memory;

import io.mainstay.common.memory.PoolKind.Branch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Sets the limits of a node's [MemoryPool]s, by dynamic thresholds: a pool may take a part of what
/// the others leave free. So the largest pool is limited first, and never takes everything.
/// Thread-safe.
///
/// The limits follow whenever a pool has changed by 1/512 of its memory. That runs no callbacks, so
/// a pool may be used under any lock.
public final class PoolBalancer {

    /// The share of the tenured heap for stored state and pools together. It is below the level at
    /// which the memory alarm clears by default.
    public static final int HEAP_PERCENT = 73;

    /// The heap of an idle node that has served every protocol.
    public static final long IDLE_HEAP_BYTES = 56 << 20;

    /// The pools have this fraction of the heap, however large the stored state is.
    public static final int MIN_HEAP_DIVISOR = 16;

    /// The allocator takes about a quarter more than the pools count, and has its own reserve.
    public static final int DIRECT_PERCENT = 65;

    /// On a small node that reserve matters: the pools have this share, less [#IDLE_DIRECT_BYTES].
    public static final int SMALL_DIRECT_PERCENT = 75;

    public static final long IDLE_DIRECT_BYTES = 48 << 20;

    /// The share of direct memory for the pools and the allocator's measured overhead together. It is
    /// below the level at which the memory alarm clears by default.
    public static final int ALLOCATED_DIRECT_PERCENT = 68;

    /// The direct pools have this fraction of the memory, however large that overhead is.
    public static final int MIN_DIRECT_DIVISOR = 4;

    /// Each pool has this fraction of its memory, however large the others are.
    public static final int GUARANTEED_DIVISOR = 256;

    /// The share of the free memory that one pool may take.
    public static final int BUFFER_PERCENT = 80;

    public static final int CACHE_PERCENT = 50;

    private static final int REPORT_DIVISOR = 512;

    /// A pool with its fixed bounds. Guarded by the balancer.
    private static final class Member {
        final PoolKind kind;
        final MemoryPool pool;
        final long maxBytes;
        final long guaranteedBytes;
        long usedBytes;

        Member(PoolKind kind, MemoryPool pool, long memoryBytes) {
            this.kind = kind;
            this.pool = pool;
            this.maxBytes = kind.max().applyTo(memoryBytes);
            this.guaranteedBytes = memoryBytes / GUARANTEED_DIVISOR;
        }

        /// @param freeBytes the memory that all pools leave
        void setLimit(long freeBytes) {
            long availableBytes = freeBytes + usedBytes;
            long shareBytes =
                    switch (kind.branch()) {
                        case BUFFERS, DIRECT -> availableBytes / 100 * BUFFER_PERCENT;
                        case CACHES -> availableBytes / 100 * CACHE_PERCENT;
                        case RESERVED -> maxBytes;
                    };
            pool.setLimit(Math.min(maxBytes, Math.max(guaranteedBytes, shareBytes)));
        }
    }

    private final JvmMemory jvm;
    private final List<Member> members = new ArrayList<>();
    private final Map<PoolKind, MemoryPool> pools = new EnumMap<>(PoolKind.class);
    private final TurnQueue directTurns = new TurnQueue();
    private volatile long stateBytes;
    private volatile long directOverheadBytes;
    private volatile boolean isDirectShort;

    PoolBalancer(JvmMemory jvm) {
        this.jvm = jvm;
        for (PoolKind kind : PoolKind.values()) {
            MemoryPool pool = new MemoryPool(memoryOf(kind) / REPORT_DIVISOR, this::rebalance);
            pools.put(kind, pool);
            members.add(new Member(kind, pool, memoryOf(kind)));
        }
        rebalance();
    }

    public Map<PoolKind, MemoryPool> byKind() {
        return Collections.unmodifiableMap(pools);
    }

    /// Returns the heap that all pools share beside the present stored state.
    public long heapLimitBytes() {
        return Math.max(
                jvm.heapBytes() / MIN_HEAP_DIVISOR,
                jvm.tenuredBytes() / 100 * HEAP_PERCENT - IDLE_HEAP_BYTES - stateBytes);
    }

    public long heapUsedBytes() {
        return usedBytes(false);
    }

    public long directLimitBytes() {
        long bytes = jvm.directBytes();
        long plannedBytes =
                Math.min(
                        bytes / 100 * DIRECT_PERCENT,
                        Math.max(
                                bytes / 2, bytes / 100 * SMALL_DIRECT_PERCENT - IDLE_DIRECT_BYTES));
        long leftBytes = bytes / 100 * ALLOCATED_DIRECT_PERCENT - directOverheadBytes;
        return Math.clamp(leftBytes, bytes / MIN_DIRECT_DIVISOR, plannedBytes);
    }

    /// Reports the direct memory that the process has allocated. What the pools do not count, such as
    /// the allocator's fragmentation and the buffers of TLS and of the peer links, lowers their limit.
    public void onDirectMeasured(long allocatedBytes) {
        directOverheadBytes = Math.max(0, allocatedBytes - directUsedBytes());
    }

    public long directUsedBytes() {
        return usedBytes(true);
    }

    /// Whether the direct pools together leave too little for one more request of each protocol.
    public boolean isDirectShort() {
        return isDirectShort;
    }

    /// Returns the queue for the one request of all protocols that may exceed its pool while
    /// [#isDirectShort].
    public TurnQueue directTurns() {
        return directTurns;
    }

    /// Returns the memory in all [parts][MemoryPool#partOf] of one owner.
    public long usedBytesOf(String owner) {
        return pools.values().stream()
                .map(pool -> pool.parts().get(owner))
                .mapToLong(part -> part == null ? 0 : part.usedBytes())
                .sum();
    }

    private long usedBytes(boolean direct) {
        return pools.entrySet().stream()
                .filter(entry -> isDirect(entry.getKey()) == direct)
                .mapToLong(entry -> entry.getValue().usedBytes())
                .sum();
    }

    void maintain(long storedBytes) {
        stateBytes = storedBytes;
        rebalance();
        pools.values().forEach(MemoryPool::maintain);
    }

    private synchronized void rebalance() {
        long directLimit = directLimitBytes();
        long freeHeap = heapLimitBytes();
        long freeDirect = directLimit;
        for (Member member : members) {
            member.usedBytes = member.pool.report();
            if (isDirect(member.kind)) {
                freeDirect -= member.usedBytes;
            } else {
                freeHeap -= member.usedBytes;
            }
        }
        isDirectShort = freeDirect < directLimit / 100 * (100 - BUFFER_PERCENT);
        for (Member member : members) {
            member.setLimit(isDirect(member.kind) ? freeDirect : freeHeap);
        }
    }

    private long memoryOf(PoolKind kind) {
        return isDirect(kind) ? jvm.directBytes() : jvm.heapBytes();
    }

    private static boolean isDirect(PoolKind kind) {
        return kind.branch() == Branch.DIRECT;
    }
}
