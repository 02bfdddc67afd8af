package io.mainstay.server.archive;

import io.mainstay.common.NodeServices;
import io.mainstay.kernel.archive.ArchiveSource;
import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.kernel.archive.PointId;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.KeyspaceGroupProvisioner;
import io.mainstay.kernel.tier.DeletionHolds;
import io.mainstay.platform.ObjectStore;
import io.mainstay.server.backup.BackupGroupSelector;
import io.mainstay.server.backup.BackupScheduler;
import io.mainstay.server.backup.NodeBackupWriter;
import io.mainstay.server.backup.ObjectStoreBackups;
import io.mainstay.server.health.GroupContents;
import io.mainstay.server.health.MonitoredNode;
import io.mainstay.server.objectstore.RetryingObjectStore;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// Gives the archiver this node's view of its cluster, and its backups.
record ClusterArchiveSource(
        MonitoredNode node, NodeServices services, LogArchive archive, NodeBackupWriter backups)
        implements ArchiveSource {

    private DataGroups intent() {
        return services.get(DataGroupsMachine.class).view();
    }

    @Override
    public Groups groups() throws IOException {
        if (!services.get(PlacementMachine.class).isEnabled(Feature.LOG_ARCHIVE)) {
            throw new IOException(
                    "The log archive starts when the upgrade is complete: run 'mainstay cluster finalize'");
        }
        GroupContents contents = GroupContents.of(services);
        List<String> pinned =
                node.cluster().members().byNode().keySet().stream()
                        .flatMap(member -> contents.pinnedTo(member).stream())
                        .toList();
        if (!pinned.isEmpty()) {
            throw new IOException(
                    "Single-replica queues from before 0.3.0 cannot be archived; delete them and declare them again: "
                            + GroupContents.abbreviate(pinned));
        }
        DataGroups intent = intent();
        Set<Integer> ids = new TreeSet<>(intent.ids());
        ids.add(GroupKind.META.id(1));
        node.groups().hosted(GroupKind.SERVICES).forEach(group -> ids.add(group.id()));
        if (services.get(KeyspaceGroupProvisioner.class).exists()) {
            ids.add(GroupKind.KEYSPACE.id(1));
        }
        return new Groups(List.copyOf(ids), intent.initialCount());
    }

    @Override
    public int leader(int group) {
        return services.get(GroupDirectory.class).leader(group);
    }

    @Override
    public Set<Integer> nodes() {
        return node.cluster().members().byNode().keySet().stream()
                .filter(id -> id == node.groups().nodeId() || node.cluster().isReachable(id))
                .collect(Collectors.toSet());
    }

    @Override
    public String describeStale(List<Integer> groups) throws IOException {
        DataGroups intent = intent();
        GroupContents contents = GroupContents.of(services);
        for (int id : groups) {
            if (!(intent.find(id) instanceof DataGroup group)
                    || (group.currentFactor() > 1
                            && !BackupGroupSelector.contentsOf(contents, intent, List.of(id))
                                    .isEmpty())) {
                throw new IOException(
                        "Raft group %d has no leader; see 'mainstay cluster status --groups'"
                                .formatted(id));
            }
        }
        List<String> stored = BackupGroupSelector.contentsOf(contents, intent, groups);
        return stored.isEmpty()
                ? ""
                : "The restore point is partial: raft groups %s had no leader, so it has an older state of %s"
                        .formatted(groups, GroupContents.abbreviate(stored));
    }

    @Override
    public long writeBase(PointId name, BooleanSupplier isCancelled) throws IOException {
        ObjectStoreBackups target =
                new ObjectStoreBackups(
                        RetryingObjectStore.of(archive.store(), node.platform()), archive.root());
        try {
            return target.create(
                    name.key(), name.key(), to -> backups.writeBase(cancellable(to, isCancelled)));
        } catch (IOException e) {
            try {
                new ObjectStoreBackups(archive.store(), archive.root()).delete(name.key());
            } catch (IOException leftForPruning) {
                e.addSuppressed(leftForPruning);
            }
            throw e;
        }
    }

    private static OutputStream cancellable(OutputStream to, BooleanSupplier isCancelled) {
        return new FilterOutputStream(to) {
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                if (isCancelled.getAsBoolean()) {
                    throw new IOException("This node no longer writes the archive");
                }
                out.write(bytes, from, length);
            }
        };
    }

    @Override
    public void holdTieredObjects(long sinceMs) throws IOException {
        Optional<ObjectStore> tier = services.find(ObjectStore.class);
        if (tier.isPresent()) {
            new DeletionHolds(tier.get(), archive.cluster())
                    .place(
                            "archive",
                            sinceMs - BackupScheduler.MAX_CLOCK_SKEW.toMillis(),
                            node.platform().clock().wallMs()
                                    + BackupScheduler.HOLD_DURATION.toMillis());
        }
    }
}
