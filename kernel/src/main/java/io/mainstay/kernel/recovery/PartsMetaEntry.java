package io.mainstay.kernel.recovery;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.MemberCommand;
import io.mainstay.kernel.cluster.PendingParts;
import io.mainstay.kernel.cluster.PlacementCommand;
import io.mainstay.kernel.cluster.RestorePart;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Builds the entry that turns a backup's `meta` into that of a cluster of restored parts: one member
/// for each part, and each placed group on the member that has it.
///
/// @param self the identity of the node with part 1, which keeps its raft id
record PartsMetaEntry(
        NodeIdentity self, ForceNewCluster.MetaState meta, RestorePart first, String release) {

    /// @param remoteGroups see [PartDirectory#formCluster]
    Proposal toProposal(Map<Integer, Integer> remoteGroups) {
        Proposal entry = new Proposal(Durability.QUORUM_FSYNC, _ -> {});
        entry.add(
                MachineId.PLACEMENT,
                PlacementCommand.LEVEL,
                PlacementCommand.encode(new PlacementCommand.Raise(FormatLevel.NEWEST, release)));
        entry.add(
                MachineId.MEMBERS,
                FormatLevel.V0_4,
                MemberCommand.CODEC.encode(new MemberCommand.ResetMembers(members())));
        for (DataGroup group : meta.groups().byId().values()) {
            if (group.isActive()) {
                int node = nodeOf(remoteGroups.getOrDefault(group.id(), 1));
                add(
                        entry,
                        new DataGroupCommand.Adopt(
                                group.id(), group.version(), List.of(node), node));
            } else if (group.state() == DataGroup.State.CREATING) {
                add(entry, new DataGroupCommand.CancelCreate(group.id()));
            }
        }
        return entry;
    }

    private static void add(Proposal entry, DataGroupCommand command) {
        entry.add(
                MachineId.DATA_GROUPS,
                DataGroupCommand.LEVEL,
                DataGroupCommand.CODEC.encode(command));
    }

    private List<ClusterMember> members() {
        List<ClusterMember> members = new ArrayList<>();
        members.add(
                new ClusterMember(
                        self.nodeId(),
                        "part-1",
                        self.directoryId().toString(),
                        "",
                        new TreeMap<>(),
                        "",
                        release,
                        FormatLevel.NEWEST));
        for (int number = 2; number <= first.count(); number++) {
            RestorePart part = new RestorePart(number, first.count(), first.backup());
            members.add(
                    PendingParts.placeholder(nodeOf(number), part, release, FormatLevel.NEWEST));
        }
        return members;
    }

    private int nodeOf(int part) {
        return part == 1
                ? self.nodeId()
                : Math.max(self.nodeId(), meta.members().lastNode()) + part - 1;
    }
}
