package io.mainstay.head.nacos.naming;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.service.RegistryReadBarrier;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Encodes the instances of each query once per revision of its service. Thread-safe.
///
/// Clients ignore a list whose timestamp is below that of their last one, which may come from
/// another node or from Nacos. A list therefore carries the current time of its raft group, not the
/// time of its last change.
final class InstanceListCache {

    private static final long TIMESTAMP_STEP_MS = 100;

    /// A list, and its two messages.
    private static final int BYTES_PER_CHAR = 3;

    private static final int ENTRY_OVERHEAD_CHARS = 1_024;

    private final NacosServiceCatalog catalog;
    private final RegistryReadBarrier barrier;
    private final Map<InstanceQuery, Slot> slots = new ConcurrentHashMap<>();
    private final MemoryAccount memory;

    InstanceListCache(NacosServiceCatalog catalog, RegistryReadBarrier barrier, MemoryPool pool) {
        this.memory = new MemoryAccount(pool);
        pool.shrinkWith(this::clearIfFull);
        this.catalog = catalog;
        this.barrier = barrier;
    }

    /// Passes on a list that lags by at most [NacosServiceCatalog#MAX_LAG], or fails the call. An
    /// empty list is always confirmed with the leader.
    void read(NacosCall call, InstanceQuery query, Consumer<EncodedInstanceList> done) {
        Slot slot = slotOf(query);
        EncodedInstanceList list = slot.current();
        if (barrier.isCurrent(
                ReadScope.of(slot.name),
                list.isEmpty() ? Duration.ZERO : NacosServiceCatalog.MAX_LAG)) {
            done.accept(slot.current().requireSendable());
        } else {
            catalog.whenCurrent(
                    call, query.service(), () -> done.accept(current(query).requireSendable()));
        }
    }

    /// Returns the list as this node has it.
    EncodedInstanceList current(InstanceQuery query) {
        return slotOf(query).current();
    }

    /// Returns the timestamp of a changed list. The Go and Python clients also ignore a list whose
    /// timestamp equals that of their last one.
    static long nextTimestamp(long previousMs, long nowMs) {
        return Math.max(nowMs, previousMs + 1);
    }

    private Slot slotOf(InstanceQuery query) {
        clearIfFull();
        return slots.computeIfAbsent(query, Slot::new);
    }

    /// Keeps a single list of any size, which each of its subscribers would otherwise encode again.
    private void clearIfFull() {
        if (memory.pool().isFull() && slots.size() > 1) {
            memory.releaseAll();
            slots.clear();
        }
    }

    private final class Slot {
        private final InstanceQuery query;
        private final ServiceName name;

        // Guarded by this, so that a later revision always gets a later timestamp.
        private @Nullable EncodedInstanceList list;
        private WeakReference<@Nullable ServiceInstancesView> source = new WeakReference<>(null);

        Slot(InstanceQuery query) {
            this.query = query;
            this.name = query.service().inRegistry();
        }

        synchronized EncodedInstanceList current() {
            ServiceInstancesView view = catalog.view(name);
            long timeMs = barrier.timeMs(name);
            EncodedInstanceList result = list;
            if (result == null || (view == null ? !result.isEmpty() : !source.refersTo(view))) {
                int before = result == null ? -ENTRY_OVERHEAD_CHARS : result.hosts().length();
                result =
                        EncodedInstanceList.encode(
                                query,
                                catalog,
                                result == null ? timeMs : nextTimestamp(result.timeMs(), timeMs));
                source = new WeakReference<>(view);
                long addedBytes = (long) BYTES_PER_CHAR * (result.hosts().length() - before);
                if (addedBytes > 0) {
                    memory.add(addedBytes);
                } else {
                    memory.release(-addedBytes);
                }
            } else if (timeMs - result.timeMs() >= TIMESTAMP_STEP_MS) {
                result = result.at(timeMs);
            }
            list = result;
            return result;
        }
    }
}
