package io.mainstay.server;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.PoolBalancer;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.PoolKind.Branch;
import io.mainstay.common.memory.Share;

import java.util.Locale;

/// Renders `docs/reference/memory.md` from [PoolKind] and [HeapLimit].
final class MemoryReferencePage {

    private static final long EXAMPLE_BYTES = 1 << 30;

    private MemoryReferencePage() {}

    static String render() {
        return """
        # Memory limits

        This page is generated from the code. [Stored state](../operations/sizing.md#stored-state) has its own limits, and
        [Limits](limits.md) says what a client sees at each one.

        ## Pools

        Each kind of buffer or cache has a pool on every node. A pool's limit is the smaller of its own max and %d%% of what the
        other pools leave free, or %d%% for a cache. So the largest pool is limited first.
        However little is free, each pool may have 1/%d of the memory. Where protocols share a pool, each has a part, such
        as `socket-buffers/kafka`. A part may take what the others leave, and always 1/%d of the pool's limit.

        `mainstay status --all`, the console's overview and `mainstay_memory_pool_used_bytes` show the pools.

        ### Heap

        These pools share %d%% of the usable heap, less %d MiB and the stored state, but at least 1/%d of the heap. The usable
        heap is the whole heap, or with the Serial collector the old generation and a third of the rest.

        %s
        These are caches:

        %s
        Replication keeps its max, however little is free:

        %s
        ### Direct memory

        These pools share %d%% of the [direct memory](../operations/sizing.md#memory), and on a small node %d%% less %d MiB, but at least half.
        They get less, down to 1/%d, while the process has allocated more than %d%% in all.

        %s
        ## Other limits that grow with the heap

        %s"""
                .formatted(
                        PoolBalancer.BUFFER_PERCENT,
                        PoolBalancer.CACHE_PERCENT,
                        PoolBalancer.GUARANTEED_DIVISOR,
                        MemoryPool.PART_GUARANTEE_DIVISOR,
                        PoolBalancer.HEAP_PERCENT,
                        PoolBalancer.IDLE_HEAP_BYTES >> 20,
                        PoolBalancer.MIN_HEAP_DIVISOR,
                        pools(Branch.BUFFERS),
                        pools(Branch.CACHES),
                        pools(Branch.RESERVED),
                        PoolBalancer.DIRECT_PERCENT,
                        PoolBalancer.SMALL_DIRECT_PERCENT,
                        PoolBalancer.IDLE_DIRECT_BYTES >> 20,
                        PoolBalancer.MIN_DIRECT_DIVISOR,
                        PoolBalancer.ALLOCATED_DIRECT_PERCENT,
                        pools(Branch.DIRECT),
                        heapLimits());
    }

    private static String pools(Branch branch) {
        StringBuilder table = new StringBuilder("| Pool | Contents | Own max |\n|---|---|---|\n");
        for (PoolKind kind : PoolKind.values()) {
            if (kind.branch() == branch) {
                table.append(
                        "| `%s` | %s | %s |\n"
                                .formatted(
                                        kind.externalName(),
                                        kind.contents(),
                                        describe(kind.max(), HeapLimit.Unit.BYTES)));
            }
        }
        return table.toString();
    }

    private static String heapLimits() {
        StringBuilder table =
                new StringBuilder("| Item | Limit | With 1 GiB of heap |\n|---|---|---|\n");
        for (HeapLimit limit : HeapLimit.values()) {
            table.append(
                    "| %s | %s | %s |\n"
                            .formatted(
                                    limit.description(),
                                    describe(limit.share(), limit.unit()),
                                    amount(limit.share().applyTo(EXAMPLE_BYTES), limit.unit())));
        }
        return table.toString();
    }

    private static String describe(Share share, HeapLimit.Unit unit) {
        return (unit == HeapLimit.Unit.BYTES
                        ? "1/" + share.divisor()
                        : "one per " + amount(share.divisor(), HeapLimit.Unit.BYTES))
                + (share.min() > 0 ? ", at least " + amount(share.min(), unit) : "")
                + (share.max() < Integer.MAX_VALUE ? ", at most " + amount(share.max(), unit) : "");
    }

    private static String amount(long value, HeapLimit.Unit unit) {
        String number = String.format(Locale.ROOT, "%,d", value);
        if (unit == HeapLimit.Unit.ITEMS) {
            return number;
        }
        return value % (1 << 20) == 0
                ? (value >> 20) + " MiB"
                : value % (1 << 10) == 0 ? (value >> 10) + " KiB" : number + " bytes";
    }
}
