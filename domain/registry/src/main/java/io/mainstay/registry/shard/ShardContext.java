package io.mainstay.registry.shard;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Platform;

import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/// What the parts of the sharded registry use of their node.
///
/// @param meta the group of the [ShardMap]
/// @param homes maps each slot to its services group, which every node hosts
/// @param leaders returns the reported leader of a group, or -1
public record ShardContext(
        Platform platform,
        ServiceRuntime runtime,
        PeerRpc rpc,
        RaftGroup meta,
        Supplier<SlotMap> homes,
        IntUnaryOperator leaders,
        ShardPool pool) {
    /// The raft groups that slots can move to.
    public interface ShardPool {
        /// Returns the active ones.
        List<DataGroup> shards();

        /// Requests as many as the cluster should have, and returns whether they all exist.
        boolean grow();
    }

    long nanoTime() {
        return platform.clock().nanoTime();
    }

    /// Runs a task on the control shard's apply thread, or on another if `meta` is out of service.
    void execute(Runnable task) {
        meta.execute(task, task);
    }
}
