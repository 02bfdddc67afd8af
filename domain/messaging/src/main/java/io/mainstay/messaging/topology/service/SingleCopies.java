package io.mainstay.messaging.topology.service;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.topology.rules.Copies;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Where durable queues lie that are to have one copy.
///
/// @param here raft id of this node
/// @param others raft ids of the other nodes that can be reached
record SingleCopies(int here, Supplier<Set<Integer>> others) {

    /// The node for the queue; `null` if it is to have more copies, or is there.
    @Nullable Integer home(DeclareQueue wish, TopologyView now) {
        VhostView vhost = now.vhost(wish.vhost());
        if (vhost == null || vhost.queue(wish.name()) != null || !Copies.isOne(wish, vhost)) {
            return null;
        }
        return Copies.isAtClient(wish, vhost) ? here : emptiest(now);
    }

    private int emptiest(TopologyView now) {
        Map<Integer, Integer> queues = new HashMap<>();
        for (VhostView vhost : now.vhosts()) {
            for (QueueView queue : vhost.queues()) {
                if (GroupKind.SINGLE.has(queue.group())) {
                    queues.merge(GroupKind.ownerNode(queue.group()), 1, Integer::sum);
                }
            }
        }
        int best = here;
        for (int node : others.get()) {
            if (queues.getOrDefault(node, 0) < queues.getOrDefault(best, 0)) {
                best = node;
            }
        }
        return best;
    }
}
