package io.mainstay.messaging.service;

import io.mainstay.common.NamespaceName;
import io.mainstay.kernel.disk.DiskQuotaMonitor;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.state.QueueMachine;

import org.jspecify.annotations.Nullable;

import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/// Measures the queues, streams and delayed exchanges of a raft group by the namespace of their
/// virtual host.
record QueueDiskUsage(ReplicatedService<QueueMachine, ?> machines, Supplier<TopologyView> topology)
        implements DiskQuotaMonitor.Source {

    @Override
    public void measure(int group, ObjLongConsumer<String> usage) {
        Replica<QueueMachine, ?> replica = machines.local(group);
        if (replica == null) {
            return;
        }
        LongFunction<@Nullable QueueView> queues = QueueStatsRegistry.lookupIn(topology.get());
        replica.machine()
                .forEachLocalSize(
                        (id, bytes) -> {
                            if (bytes > 0 && queues.apply(id) instanceof QueueView queue) {
                                usage.accept(NamespaceName.ofVhost(queue.vhost()), bytes);
                            }
                        });
    }
}
