package io.mainstay.kernel.archive;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.engine.LogMarker.Mark;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;

import java.util.Map;
import java.util.function.LongSupplier;

/// Keeps the entries that are not archived yet in this node's logs, on every replica, because any
/// may have to upload them. Beyond its limits it holds nothing, so that an absent store never blocks
/// writers; the archive then has a gap. Thread-safe.
final class LogHold {
    /// The heap that the index of a log takes for each batch.
    private static final int BYTES_PER_BATCH = 32;

    private final RaftGroups groups;
    private final Journal journal;
    private final LongSupplier maxJournalBytes;
    private final long maxBatches;

    /// Empty until the archiver reports, so that a node holds its whole logs after a start.
    private volatile Map<Integer, Mark> archived = Map.of();

    private volatile boolean isOverLimit;

    LogHold(RaftGroups groups, Journal journal, LongSupplier maxJournalBytes, long maxHeapBytes) {
        this.groups = groups;
        this.journal = journal;
        this.maxJournalBytes = maxJournalBytes;
        this.maxBatches = maxHeapBytes / BYTES_PER_BATCH;
        groups.holdLogs(group -> isOverLimit || !isArchived(group) ? Long.MAX_VALUE : end(group));
    }

    static boolean isArchived(int group) {
        return !GroupKind.of(group).isNodeLocal();
    }

    private long end(int group) {
        return archived.get(group) instanceof Mark mark ? mark.endOffset() : 0;
    }

    void onArchived(Map<Integer, Mark> ends) {
        archived = ends;
    }

    void checkLimits() {
        long batches = 0;
        long oldestPosition = journal.end();
        for (RaftGroup group : groups.hosted()) {
            if (isArchived(group.id())
                    && groups.findLog(group.id()) instanceof JournalRaftLog log) {
                long from = Math.max(end(group.id()), log.startOffset());
                long position = log.positionAfter(from);
                batches += log.batchesFrom(from);
                oldestPosition = position > 0 ? Math.min(oldestPosition, position) : oldestPosition;
            }
        }
        isOverLimit =
                batches > maxBatches
                        || journal.end() - oldestPosition > maxJournalBytes.getAsLong();
    }
}
