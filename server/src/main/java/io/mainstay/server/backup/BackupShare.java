package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupHeader;
import io.mainstay.kernel.cluster.RestorePart;
import io.mainstay.kernel.directory.NodeIdentity;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Selects the content of a backup that one part of a restore takes: its placed groups, and for
/// part 1 also everything that is not placed.
public final class BackupShare {
    private final BackupInventory inventory;
    private final Map<Integer, Integer> partByGroup;
    private final RestorePart part;

    private BackupShare(BackupInventory inventory, int number, int count) {
        this.inventory = inventory;
        this.partByGroup = PartPlanner.plan(inventory.placedGroups(), count);
        // The second hash keeps apart the parts of releases that divide a backup differently.
        String backup =
                "made %s, id %08x-%08x"
                        .formatted(
                                inventory.header().createdAt(),
                                inventory.checksum(),
                                partByGroup.toString().hashCode());
        this.part = new RestorePart(number, count, backup);
    }

    /// Reads and verifies a whole backup, and returns part `number` of `count`.
    ///
    /// @throws IOException with a user-facing message
    public static BackupShare scan(InputStream backup, String name, int number, int count)
            throws IOException {
        return new BackupShare(BackupInventory.scan(backup, name), number, count);
    }

    public RestorePart part() {
        return part;
    }

    public BackupHeader header() {
        return inventory.header();
    }

    public List<Integer> placedGroups() {
        return partByGroup.keySet().stream().filter(this::includes).toList();
    }

    /// Returns the size of the part's files and records.
    public long bytes() {
        return inventory.bytesByGroup().entrySet().stream()
                .filter(group -> includes(group.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /// @param group may be [BackupFileCopier#NO_GROUP]
    boolean includes(int group) {
        return partByGroup.getOrDefault(group, 1) == part.number();
    }

    /// Returns the number of the part that has each placed group of the other parts.
    Map<Integer, Integer> remoteGroups() {
        Map<Integer, Integer> remote = new TreeMap<>(partByGroup);
        remote.keySet().removeIf(this::includes);
        return remote;
    }

    /// Returns the backup's identity, with only this part's placed groups.
    NodeIdentity identity() {
        return inventory.identity().hosting(inventory.identity().dataGroups(), placedGroups());
    }

    long backupChecksum() {
        return inventory.checksum();
    }
}
