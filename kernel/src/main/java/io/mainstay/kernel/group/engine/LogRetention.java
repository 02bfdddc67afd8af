package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.snapshot.SnapshotStore;

import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.SnapshotWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/// Completes a group's snapshots, deletes the log that they cover, and releases its journal records.
/// Confined to the driver thread.
final class LogRetention {
    private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

    /// A held log keeps its two oldest snapshots, at which it can start, and its two newest.
    private static final int MAX_SNAPSHOTS = 4;

    private final LocalGroup group;
    private final KafkaRaftClient<ByteBuffer> client;
    private final JournalStateStore store;
    private final SnapshotStore snapshots;
    private long releaseTo = -1;
    private long releaseWhenSynced;

    /// Snapshots whose state is written, each waiting for a journal position to be synced, see
    /// [io.mainstay.kernel.group.transport.HoldRules#snapshotSyncPosition].
    private final Queue<PendingSnapshot> pendingSnapshots = new ArrayDeque<>();

    /// The oldest journal position that this group's log needs, as last reported to the journal.
    private long retainedFrom;

    /// The end of the journal when the last snapshot was taken.
    private long snapshotAt;

    /// The offset at which the log starts once it is no longer
    /// [held][io.mainstay.kernel.host.RaftGroups#holdLogs].
    private long wantedStart;

    LogRetention(
            LocalGroup group,
            KafkaRaftClient<ByteBuffer> client,
            JournalStateStore store,
            SnapshotStore snapshots) {
        this.group = group;
        this.client = client;
        this.store = store;
        this.snapshots = snapshots;
    }

    void tick() throws IOException {
        finishSnapshots();
        deleteReleasedLog();
        rewriteIfIdle();
        releasePayloadRecords();
        releaseIfSynced();
    }

    boolean isWaitingForSync() {
        return releaseTo >= 0 || !pendingSnapshots.isEmpty();
    }

    /// Called when a snapshot's state is durable. The snapshot is completed once its entries are
    /// synced too.
    void onSnapshotWritten(OffsetAndEpoch id, long timeMs) {
        long position = group.log.positionAfter(id.offset() - 1);
        pendingSnapshots.add(
                new PendingSnapshot(id, timeMs, group.rules.snapshotSyncPosition(position)));
    }

    private void finishSnapshots() {
        for (PendingSnapshot first = pendingSnapshots.peek();
                first != null && first.requiredPosition <= group.journal.synced();
                first = pendingSnapshots.peek()) {
            pendingSnapshots.remove();
            finishSnapshot(first.id, first.timeMs);
        }
    }

    /// Registers a snapshot whose state is durable with the engine, and releases the journal
    /// records that it covers.
    private void finishSnapshot(OffsetAndEpoch id, long timeMs) {
        if (group.isFenced() || id.offset() < group.log.startOffset()) {
            // A newer snapshot from the leader was installed meanwhile.
            return;
        }
        try {
            if (!writeManifest(id, timeMs)) {
                return;
            }
            // Keep the log back to the previous snapshot for slightly lagging followers. A snapshot
            // is much larger, and yields no replies for their forwarded proposals.
            OffsetAndEpoch from = group.soleVoter ? id : snapshots.previous(id);
            group.snapshotOffset = id.offset();
            snapshotAt = group.journal.end();
            wantedStart = from.offset();
            deleteLogBefore(allowedStart().orElse(from));
            snapshots.thinTo(MAX_SNAPSHOTS);
        } catch (IOException e) {
            LOG.warn("Raft group {}: failed to delete an old snapshot", group.name, e);
        } catch (RuntimeException | Error e) {
            group.fence("completing a snapshot", e);
        }
    }

    /// Returns the snapshot nearest to [#wantedStart] that the hold allows as the log's start.
    private Optional<OffsetAndEpoch> allowedStart() {
        long heldFrom = group.scheduler.wiring().heldFrom.applyAsLong(group.id);
        long start = Math.max(group.log.startOffset(), Math.min(wantedStart, heldFrom));
        return snapshots
                .latestUpTo(start)
                .or(() -> Optional.of(SnapshotStore.INITIAL).filter(_ -> start < wantedStart));
    }

    private void deleteReleasedLog() throws IOException {
        if (wantedStart > group.log.startOffset()
                && allowedStart().orElse(null) instanceof OffsetAndEpoch start
                && start.offset() > group.log.startOffset()
                && start.offset() <= group.log.committedEnd()) {
            deleteLogBefore(start);
        }
    }

    private void deleteLogBefore(OffsetAndEpoch snapshot) throws IOException {
        long before = group.journal.end();
        if (!group.log.deleteBeforeSnapshot(snapshot) && group.log.startOffset() > 0) {
            // The start is unchanged, but its record may precede the first batch and be released.
            group.log.writeStartRecord();
        }
        store.rewrite();
        scheduleRelease(before);
        snapshots.deleteBefore(snapshot);
    }

    /// Returns false if the write failed. The log is then kept until a later snapshot succeeds.
    private boolean writeManifest(OffsetAndEpoch id, long timeMs) {
        var writer = client.createSnapshot(id, timeMs);
        if (writer.isPresent()) {
            try (SnapshotWriter<ByteBuffer> manifest = writer.get()) {
                manifest.freeze();
            } catch (UncheckedIOException e) {
                LOG.warn(
                        "Raft group {}: failed to write a snapshot manifest; keeping the log until the next snapshot: {}",
                        group.name,
                        e.toString());
                return false;
            }
        }
        return true;
    }

    /// Keeps an idle group from retaining old segments while other groups fill the disk. If its log
    /// start and election state records are far behind the journal's end, it rewrites them. It also
    /// deletes the log prefix that it keeps for followers: once the journal has grown further, or at
    /// once if the disk is low, where the journal may never grow.
    private void rewriteIfIdle() throws IOException {
        long before = group.journal.end();
        if (before - retainedFrom <= group.snapshotLogBytes || releaseTo >= 0) {
            return;
        }
        if (group.log.startOffset() < group.snapshotOffset) {
            if (before - snapshotAt <= group.snapshotLogBytes && !group.journal.isLow()) {
                return;
            }
            wantedStart = group.snapshotOffset;
            deleteReleasedLog();
        } else if (group.log.isEmpty()
                || retainedFrom == 0
                || group.log.oldestPosition(before) - retainedFrom > group.snapshotLogBytes) {
            // After a start, or after a leader's snapshot has replaced the log, nothing can be
            // released until these records are rewritten.
            group.log.writeStartRecord();
            store.rewrite();
            scheduleRelease(before);
        }
    }

    /// @param position the journal position to release up to if the log has no batch
    private void scheduleRelease(long position) {
        // The group's start and election records were rewritten after this position. Payloads may
        // retain older segments, which another rewrite would not free.
        retainedFrom = group.log.oldestPosition(position);
        releaseTo = Math.min(retainedFrom, group.payloads.oldestPosition(position));
        releaseWhenSynced = group.journal.end();
    }

    /// Schedules a journal release after payloads were durably sealed. The commands
    /// that released them may have been applied before they were synced.
    private void releasePayloadRecords() {
        if (releaseTo < 0 && group.payloadsReleased.getAndSet(false)) {
            releaseTo = Math.min(retainedFrom, group.payloads.oldestPosition(retainedFrom));
            releaseWhenSynced = group.journal.end();
        }
    }

    /// Releases old records only once the records that replace them are durable.
    private void releaseIfSynced() {
        if (releaseTo >= 0 && group.journal.synced() >= releaseWhenSynced) {
            group.journal.release(group.id, releaseTo);
            releaseTo = -1;
        }
    }

    private record PendingSnapshot(OffsetAndEpoch id, long timeMs, long requiredPosition) {}
}
