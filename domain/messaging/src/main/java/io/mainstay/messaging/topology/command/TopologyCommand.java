package io.mainstay.messaging.topology.command;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Leveled;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.messaging.api.TopologyChange;

import java.util.List;

/// A command that changes the topology (virtual hosts, exchanges, queues, bindings, permissions and
/// policies). Stored in the log of `meta`, the cluster's metadata raft group.
@Encoded
@CodedBy(TopologyCommandCodec.class)
public sealed interface TopologyCommand extends Leveled {

    FieldCodec<TopologyCommand> CODEC = FieldCodec.of(TopologyCommand.class);

    /// The raft id assumed for commands without a node id. They were written when there was only
    /// one node.
    int FIRST_NODE = 1;

    /// Applies a requested change.
    ///
    /// @param node the raft id of the node that received the request; it hosts exclusive and
    ///     non-durable queues
    record ApplyChange(int node, TopologyChange change) implements TopologyCommand {}

    /// Applies a change if the condition holds for the resource that it replaces.
    ///
    /// @param change see [io.mainstay.messaging.api.Topology#changeIf]
    @Encoded
    record ApplyChangeIf(WriteCondition condition, TopologyChange change)
            implements TopologyCommand {}

    /// Declares a durable queue with a single replica on `node`. The placement is derived from
    /// arguments and policies before the command is proposed, because they may change.
    record DeclareSingleReplicaQueue(int node, TopologyChange.DeclareQueue queue)
            implements TopologyCommand {}

    /// Declares a durable queue in the data group of its replication factor that has the fewest queues.
    ///
    /// @param factor the requested replication factor, or 0 for the default
    /// @param avoidedGroups chosen only if there is no other group
    record DeclarePlacedQueue(
            int factor, List<Integer> avoidedGroups, TopologyChange.DeclareQueue queue)
            implements TopologyCommand {}

    /// Records that a restore has given a raft group another id. It moves no messages, so it is valid
    /// only before the node starts.
    record RenameGroup(int from, int to) implements TopologyCommand {}

    /// Records that a node has started, and deletes its exclusive and non-durable queues.
    ///
    /// @param alone whether no other node was reachable; if so, non-durable exchanges, which belong
    ///     to the whole cluster, are deleted too
    record Boot(int node, boolean alone) implements TopologyCommand {

        public Boot(int node) {
            this(node, true);
        }
    }

    /// Deletes the exclusive queues of a closed connection.
    record ConnectionClosed(String owner) implements TopologyCommand {}

    @Override
    default int requiredLevel() {
        return TopologyCommandCodec.levelOf(this);
    }
}
