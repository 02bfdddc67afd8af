package io.mainstay.kernel.placement;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;

import java.util.List;

/// A change of the [DataGroups], in the log of `meta`. A command with a `version` takes effect only
/// if the group still has that [version][DataGroup#version].
@Encoded
@Since(DataGroupCommand.LEVEL)
public sealed interface DataGroupCommand {
    int LEVEL = FormatLevel.V0_3;

    FieldCodec<DataGroupCommand> CODEC = FieldCodec.of(DataGroupCommand.class);

    /// From a node: reports whether it may host replicas.
    @Tag(1)
    record RegisterNode(int node, boolean acceptsReplicas) implements DataGroupCommand {}

    @Tag(2)
    record SetMinFactor(int factor) implements DataGroupCommand {}

    /// Asks the controller to keep groups with this replication factor from now on.
    @Tag(3)
    record RequestFactor(int factor) implements DataGroupCommand {}

    /// From a group's leader: records the present voters as the intent. From the controller: names
    /// the replica from which a group without a majority continues.
    @Tag(4)
    record Adopt(int group, long version, List<Integer> voters, int leader)
            implements DataGroupCommand {}

    /// From the controller: adds a group with an unused id, which `leader` bootstraps.
    @Tag(5)
    record Create(int group, int factor, List<Integer> replicas, int leader)
            implements DataGroupCommand {}

    /// From the controller: sets the wanted replicas and the preferred leader of an active group.
    @Tag(6)
    record Assign(int group, long version, List<Integer> replicas, int leader)
            implements DataGroupCommand {}

    /// From a node: its new replica is complete and may become a voter.
    @Tag(7)
    record CaughtUp(int group, long version, int node) implements DataGroupCommand {}

    /// From a group's leader: the committed voters are the wanted replicas.
    @Tag(8)
    record CompleteMove(int group, long version) implements DataGroupCommand {}

    /// From the controller: deletes a group unless it has become active.
    @Tag(9)
    record CancelCreate(int group) implements DataGroupCommand {}

    /// From the controller: no member of the cluster has a replica of the group.
    @Tag(10)
    record MarkLost(int group, long version) implements DataGroupCommand {}

    /// Sets [DataGroups#rebalancing].
    @Tag(11)
    record SetRebalancing(boolean requested) implements DataGroupCommand {}

    /// From any node: like [Create], for a [reserved][DataGroups#reserved] group.
    @Tag(12)
    record CreateReserved(int group, int factor, List<Integer> replicas, int leader)
            implements DataGroupCommand {}

    /// From the controller: adds a group to [DataGroups#large], or removes it.
    @Tag(13)
    record SetLarge(int group, boolean isLarge) implements DataGroupCommand {}

    /// From the controller: adds a group that holds only the data of a pool.
    @Tag(14)
    @Since(FormatLevel.V0_4)
    record CreateInPool(NodePool pool, Create create) implements DataGroupCommand {}

    /// Asks the controller to keep at least this many [shards][DataGroups#shards] in a pool.
    @Tag(15)
    @Since(FormatLevel.V0_4)
    record RequestShards(NodePool pool, int count) implements DataGroupCommand {}
}
