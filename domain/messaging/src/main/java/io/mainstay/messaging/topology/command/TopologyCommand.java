package io.mainstay.messaging.topology.command;

import io.mainstay.messaging.api.TopologyChange;

/// What the log of `meta` says about the topology.
public sealed interface TopologyCommand {

    /// Raft id of the only node that there was when commands did not say theirs.
    int FIRST_NODE = 1;

    /// Somebody asked for a change.
    ///
    /// @param node raft id of the node that was asked: queues that live with their connection or their node lie there
    record ApplyChange(int node, TopologyChange change) implements TopologyCommand {}

    /// Somebody asked for a durable queue that is to have one copy, on that node. What its arguments and policies said of that is decided before: they may change.
    record DeclareSingleReplicaQueue(int node, TopologyChange.DeclareQueue queue) implements TopologyCommand {}

    /// The node has started: what belonged to its connections or was not to survive it (exclusive and non-durable queues) goes.
    ///
    /// @param alone whether no other node was there: then non-durable exchanges go, too, which belong to the cluster
    record Boot(int node, boolean alone) implements TopologyCommand {

        public Boot(int node) {
            this(node, true);
        }
    }

    /// The exclusive queues of that connection go.
    record ConnectionClosed(String owner) implements TopologyCommand {}
}
