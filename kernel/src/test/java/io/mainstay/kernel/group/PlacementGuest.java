package io.mainstay.kernel.group;

import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.placement.DataGroups;

import java.util.List;
import java.util.function.Supplier;

/// A domain that runs on the growing, failing cluster of the [PlacementSimulation].
public interface PlacementGuest {
    /// Returns its state machines for a replica; group 0 is on every node.
    List<StateMachine<?, ?>> machines(SimHost host, int group);

    void onNodeStarted(SimHost host, Supplier<DataGroups> intent, Supplier<ClusterMembers> members);

    /// Polled once the faults have ended and the replicas are balanced, until it is empty.
    String pendingWork();

    /// Whether other clients write to every group, and request groups of the factors 1 and 5.
    default boolean hasBackgroundLoad() {
        return true;
    }

    static void run(long seed, int nodes, int chaosMs, PlacementGuest guest) {
        PlacementSimulation.run(seed, nodes, chaosMs, guest);
    }
}
