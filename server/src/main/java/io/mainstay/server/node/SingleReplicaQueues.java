package io.mainstay.server.node;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;

import java.util.List;

/// Durable queues that lie on one node only, since somebody wanted it so.
final class SingleReplicaQueues {

    private SingleReplicaQueues() {}

    /// Their names, in the order of their virtual hosts.
    ///
    /// @param node its raft id
    static List<String> namesOn(TopologyView view, int node) {
        int group = GroupKind.SINGLE.id(node);
        return view.vhosts().stream()
                .flatMap(vhost -> vhost.queues().stream())
                .filter(queue -> queue.group() == group)
                .map(QueueView::name)
                .toList();
    }
}
