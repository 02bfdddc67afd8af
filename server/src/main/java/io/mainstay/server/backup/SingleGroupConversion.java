package io.mainstay.server.backup;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.messaging.service.MessagingDomain;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Turns the `single` groups of other nodes into data groups of factor 1, since a restored node can
/// host only its own. Their files and records get the new id, and one entry tells `meta`.
///
/// @param newIds the data group for each `single` group; both ascend
record SingleGroupConversion(Map<Integer, Integer> newIds) {

    /// @param lastId the highest id that a data group of the cluster has had
    static SingleGroupConversion of(Collection<Integer> singleGroups, int lastId) {
        Map<Integer, Integer> newIds = new TreeMap<>();
        singleGroups.stream().sorted().forEach(id -> newIds.put(id, lastId + newIds.size() + 1));
        return new SingleGroupConversion(newIds);
    }

    int rename(int group) {
        return newIds.getOrDefault(group, group);
    }

    String rename(String file) {
        int group = BackupFileCopier.groupOf(file);
        return newIds.containsKey(group)
                ? file.replaceFirst("/" + group + "/", "/" + rename(group) + "/")
                : file;
    }

    /// @param node the raft id of the restored node
    Proposal toMetaEntry(int node) {
        Proposal entry = new Proposal(Durability.QUORUM_FSYNC, _ -> {});
        add(entry, new DataGroupCommand.RequestFactor(1));
        newIds.forEach(
                (from, to) -> {
                    add(entry, new DataGroupCommand.Create(to, 1, List.of(node), node));
                    add(entry, new DataGroupCommand.CompleteMove(to, 1));
                    MessagingDomain.addGroupRename(entry, from, to);
                });
        return entry;
    }

    private static void add(Proposal entry, DataGroupCommand command) {
        entry.add(MachineId.DATA_GROUPS, FormatLevel.V0_3, DataGroupCommand.CODEC.encode(command));
    }
}
