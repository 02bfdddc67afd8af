package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameSink;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.engine.LogMarker;
import io.mainstay.kernel.group.sealing.SegmentMaintenance;
import io.mainstay.kernel.group.segment.SealedSegment;
import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.kernel.journal.RecordType;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/// Pinned replicas of this node. Confined to one thread, which it blocks.
final class LocalBackupSource implements BackupSource {
    private static final long POLL_MS = 10;

    private final ReplicaExporter exporter;
    private final List<RaftGroup> replicas = new ArrayList<>();
    private final Closeable pin;
    private final SegmentMaintenance segments;

    /// Ends the deferral of each replica's snapshot installs, by group.
    private final Map<Integer, Runnable> deferrals = new HashMap<>();

    /// @throws IOException if the node lacks one of the replicas, or is adding or removing any
    LocalBackupSource(RaftGroups groups, ReplicaExporter exporter) throws IOException {
        this.exporter = exporter;
        groups.requireLoaded();
        this.pin = groups.pinFiles();
        this.segments = groups.segments();
        for (int id : exporter.groups()) {
            RaftGroup replica = groups.find(id);
            if (replica == null) {
                pin.close();
                throw new IOException(
                        "Raft group %s has just moved".formatted(GroupInfo.of(id).name()));
            }
            replicas.add(replica);
        }
        replicas.forEach(each -> deferrals.put(each.id(), LogMarker.deferSnapshotInstall(each)));
    }

    @Override
    public Size size() {
        JournalStats journal = exporter.journal().stats();
        return new Size(
                journal.segmentBytes(),
                exporter.identity() != null
                        ? (long) journal.segments() * journal.segmentBytes() + segments.bytes()
                        : replicas.stream().mapToLong(each -> each.size().storedBytes()).sum());
    }

    @Override
    public void writeTo(BackupFrameSink frames, Map<Integer, Long> ends) throws IOException {
        for (RaftGroup replica : replicas) {
            long end = ends.getOrDefault(replica.id(), 0L);
            awaitTrue(
                    "the replica of raft group %s to catch up".formatted(replica.name()),
                    () -> replica.status().appliedOffset() + 1 >= end);
        }
        // A sole voter applies some entries before they are synced.
        Journal journal = exporter.journal();
        long written = journal.end();
        awaitTrue(
                "a sync of the journal", () -> journal.synced() >= written || journal.hasFailed());
        exporter.writeTo(frames, copied -> onFilesCopied(copied, ends), this::onCorrupt);
        for (RaftGroup replica : replicas) {
            Long end = ends.get(replica.id());
            if (end != null) {
                frames.write(
                        BackupFrame.Type.RECORD,
                        BackupRecordHeader.encode(RecordType.TRUNCATE, replica.id(), end, end, 0));
            }
        }
    }

    /// Starts the repair. Otherwise every backup would fail until the scrub reaches the segment.
    private void onCorrupt(int group, SealedSegment segment, String error) throws IOException {
        SegmentStore store = segments.stores().open(group);
        store.scrub(segment, 0, Long.MAX_VALUE);
        if (store.transferDamage().isAccepted() && !store.isBeyondRepair(segment)) {
            throw new IOException(
                    error
                            + ". Retry in a minute, when the node has repaired what other replicas have");
        }
        if (!store.transferDamage().isAccepted()) {
            throw new IOException(
                    "%s. Retry once 'mainstay status' no longer reports it, or after 'mainstay cluster accept-damage %d'"
                            .formatted(error, group));
        }
    }

    private void onFilesCopied(IntPredicate copied, Map<Integer, Long> ends) throws IOException {
        for (RaftGroup replica : replicas) {
            if (!copied.test(replica.id())) {
                continue;
            }
            if (LogMarker.latestSnapshotOffset(replica)
                    > ends.getOrDefault(replica.id(), Long.MAX_VALUE)) {
                throw new IOException(
                        "The replica of raft group %s fell behind its leader as the backup began, and was replaced by a newer snapshot: retry"
                                .formatted(replica.name()));
            }
            endDeferral(replica);
        }
    }

    private void endDeferral(RaftGroup replica) {
        Runnable end = deferrals.remove(replica.id());
        if (end != null) {
            end.run();
        }
    }

    private static void awaitTrue(String description, BooleanSupplier condition)
            throws IOException {
        for (long waitedMs = 0; !condition.getAsBoolean(); waitedMs += POLL_MS) {
            if (waitedMs > BackupWaits.TIMEOUT.toMillis()) {
                throw new IOException("Timed out waiting for " + description);
            }
            BackupWaits.sleep(POLL_MS);
        }
    }

    @Override
    public void close() throws IOException {
        replicas.forEach(this::endDeferral);
        pin.close();
    }
}
