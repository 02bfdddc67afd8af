package io.mainstay.server.controller;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;

import java.util.List;

/// Finds the durable queues that were declared with a single replica.
public final class SingleReplicaQueues {

    private SingleReplicaQueues() {}

    /// Returns the names of those on a node, ordered by virtual host.
    ///
    /// @param node the node's raft id
    public static List<String> namesOn(TopologyView view, int node) {
        int group = GroupKind.SINGLE.id(node);
        return view.vhosts().stream()
                .flatMap(vhost -> vhost.queues().stream())
                .filter(queue -> queue.group() == group)
                .map(QueueView::name)
                .toList();
    }
}
