package io.mainstay.server.health;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.FieldOrder;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.host.RaftGroups;

import java.util.List;

/// One node's view of one raft group.
///
/// @param leader the leader's node id; -1 if unknown
/// @param applied the last applied offset
/// @param end the log end offset
@Encoded
@FieldOrder({"id", "name", "term", "leader", "applied", "end", "voters"})
public record RaftGroupReport(
        int id, String name, int term, int leader, List<Integer> voters, long applied, long end) {

    public static final FieldCodec<RaftGroupReport> CODEC = FieldCodec.of(RaftGroupReport.class);

    /// Reports all hosted groups that can have replicas on other nodes.
    static List<RaftGroupReport> of(RaftGroups groups) {
        return groups.hosted().stream()
                .filter(group -> !group.info().kind().isNodeLocal())
                .map(group -> of(group.status()))
                .toList();
    }

    private static RaftGroupReport of(GroupStatus status) {
        return new RaftGroupReport(
                status.id(),
                status.name(),
                status.term(),
                status.leader(),
                status.voters(),
                status.appliedOffset(),
                status.endOffset());
    }

    public boolean isDataGroup() {
        return GroupKind.isPlacedGroup(id);
    }
}
