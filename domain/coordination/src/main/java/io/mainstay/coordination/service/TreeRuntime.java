package io.mainstay.coordination.service;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.coordination.api.CoordinationLimits;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.coordination.watch.WatchManager;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

/// The components of one znode tree on this node: its state machine, its watches and, once the raft
/// groups run, the service that protocol listeners call.
final class TreeRuntime {

    final int number;
    final WatchManager watches;
    final CoordinationMachine machine;

    /// `null` before [#start].
    volatile @Nullable CoordinationService service;

    /// @param number the tree number, see [io.mainstay.coordination.api.CoordinationTrees]
    TreeRuntime(int number, MemoryPool watchMemory) {
        this.number = number;
        this.watches = new WatchManager(watchMemory);
        this.machine = new CoordinationMachine(watches);
    }

    void start(
            Platform platform,
            RaftGroup group,
            PeerRpc rpc,
            CoordinationLimits limits,
            StoreMemory memory,
            NamespaceQuota.Lookup quotas) {
        service =
                new CoordinationService(
                        platform, machine, watches, group, rpc, number, limits, memory, quotas);
    }

    /// Returns the number of watches in all namespaces.
    long watchCount() {
        return watches.totalCount();
    }

    void tick() {
        CoordinationService running = service;
        if (running != null) {
            running.tick();
        }
    }
}
