package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.LogEntryCodec;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Disk;

import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Upgrades a data directory from format 1 or 2 to the current format. The old formats had only
/// `meta` and data groups. The data groups also held the registry, and the group after the last of
/// them held the non-durable state.
///
/// ```
/// read     the migrating state, from the old groups' snapshots and logs
/// write    the initial snapshots of the new groups
/// rename   the file `identity`: the directory now has the new format
/// ```
/// Nothing that the earlier release reads changes before the last step, which is one atomic rename.
/// A node that crashes during the upgrade starts it over.
///
/// The new groups start after the highest offset of all old groups, because revisions are offsets
/// and must not decrease.
public final class DirectoryUpgrade {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryUpgrade.class);

    /// The term of the new groups' initial snapshots: any term above that of an empty log.
    private static final int FIRST_TERM = 1;

    private final Disk disk;
    private final Journal journal;
    private final NodeIdentity identity;

    public DirectoryUpgrade(Disk disk, Journal journal, NodeIdentity identity) {
        this.disk = disk;
        this.journal = journal;
        this.identity = identity;
    }

    public static boolean isRequired(NodeIdentity identity) {
        return identity.format() < NodeIdentity.FORMAT;
    }

    /// Deletes the files of an interrupted upgrade. Call before the groups' storage is opened.
    public void deleteLeftovers(List<GroupInfo> groups) throws IOException {
        for (GroupInfo group : groups) {
            if (isNew(group)) {
                SnapshotStore.deleteAll(disk, group.id());
            }
        }
    }

    private static boolean isNew(GroupInfo group) {
        return group.kind() == GroupKind.SERVICES || group.kind().isNodeLocal();
    }

    /// Runs the upgrade. The journal must have been replayed into `storage`. The directory has the
    /// new format on return.
    public void run(
            Map<Integer, GroupStorage> storage,
            InitialVoters initialVoters,
            StateMigration migration)
            throws IOException {
        LOG.info(
                "Upgrading the data directory of an earlier release to format {}",
                NodeIdentity.FORMAT);
        long end = 0;
        long timeMs = 0;
        for (GroupStorage old : storage.values()) {
            GroupInfo group = GroupInfo.of(old.id());
            if (!isNew(group)) {
                old.log().truncateToLatestSnapshot();
                timeMs = Math.max(timeMs, replayInto(journal, old, migration.sources(group)));
                end = Math.max(end, old.log().endOffset().offset());
            }
        }
        for (GroupStorage newGroup : storage.values()) {
            GroupInfo group = GroupInfo.of(newGroup.id());
            if (group.kind() == GroupKind.SERVICES) {
                OffsetAndEpoch id = new OffsetAndEpoch(end + 1, FIRST_TERM);
                StateMachineSet machines = new StateMachineSet(migration.targets(group));
                newGroup.snapshots().writeState(id, timeMs, 0, machines::snapshot);
                newGroup.writeInitialSnapshot(id, initialVoters);
            }
        }
        identity.write(disk);
        LOG.info("Upgraded the data directory to format {}", NodeIdentity.FORMAT);
    }

    /// Restores the group's snapshot into `machines`, applies its log, and returns the timestamp of
    /// the last entry. The whole log of a sole voter counts as committed. Skips large commands.
    public static long replayInto(
            Journal journal, GroupStorage old, List<StateMachine<?, ?>> machines)
            throws IOException {
        if (machines.isEmpty() || (old.snapshots().latest().isEmpty() && old.log().isEmpty())) {
            return 0;
        }
        StateMachineSet readers = StateMachineSet.subset(machines);
        OffsetAndEpoch id =
                old.snapshots().latest().isEmpty()
                        ? SnapshotStore.INITIAL
                        : old.snapshots().latestFor(old.log().startOffset());
        SnapshotStore.State state = old.snapshots().readState(id, readers::restore);
        long timeMs = state.timeMs();
        BatchRef ref = old.log().batchContaining(id.offset());
        while (ref != null) {
            if (!ref.control) {
                for (RecordBatch batch : ref.records(journal).batches()) {
                    for (Record record : batch) {
                        ByteBuffer entry = record.value();
                        timeMs = LogEntryCodec.timeMs(entry);
                        if (!LogEntryCodec.isLarge(entry)) {
                            readers.apply(
                                    record.offset(),
                                    0,
                                    entry,
                                    new ArrayList<>(),
                                    new ArrayList<>());
                        }
                    }
                }
            }
            ref = old.log().batchContaining(ref.lastOffset + 1);
        }
        return timeMs;
    }
}
