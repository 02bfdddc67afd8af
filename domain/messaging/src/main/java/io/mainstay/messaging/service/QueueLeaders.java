package io.mainstay.messaging.service;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.leader.Dispatcher;
import io.mainstay.messaging.queue.remote.KnownCluster;
import io.mainstay.messaging.service.HostedQueues.Door;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// Where this node finds queues that it may not have.
final class QueueLeaders implements KnownCluster {

    private final HostedQueues hosted;
    private final Neighbours nodes;
    private final Supplier<TopologyView> topology;
    private final AtomicInteger turn = new AtomicInteger();

    QueueLeaders(HostedQueues hosted, Neighbours nodes, Supplier<TopologyView> topology) {
        this.hosted = hosted;
        this.nodes = nodes;
        this.topology = topology;
    }

    /// Of a group without a member here any node may know more.
    @Override
    public @Nullable Leader leader(int group) {
        Door door = hosted.find(group);
        if (door != null) {
            GroupStatus status = door.group().status();
            return status.leader() < 0 ? null : new Leader(status.leader(), status.term());
        }
        int home = GroupKind.ownerNode(group);
        if (home > 0) {
            return new Leader(home, 0);
        }
        List<Integer> all = List.copyOf(nodes.all().get());
        return all.isEmpty()
                ? null
                : new Leader(all.get(Math.floorMod(turn.getAndIncrement(), all.size())), 0);
    }

    @Override
    public boolean answers(int node) {
        return nodes.reached().test(node);
    }

    @Override
    public long revision() {
        return topology.get().revision();
    }

    @Override
    public boolean hasQueue(long id) {
        return topology.get().queue(id) != null;
    }

    @Override
    public @Nullable Dispatcher copy(int group) {
        Door door = hosted.find(group);
        return door == null ? null : door.dispatcher();
    }
}
