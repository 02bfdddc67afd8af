package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameSink;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.server.backup.BackupFileCopier.CorruptSegmentHandler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

/// Writes some replicas of a data directory as backup frames: the files that their snapshots need,
/// then their journal records up to a synced position. The directory must be
/// [pinned][io.mainstay.kernel.host.RaftGroups#pinFiles], or its node stopped.
///
/// @param groups the replicated raft groups to export
/// @param identity the identity of the restored node, if it takes the place of this directory's
///     node. It then also gets that node's own files, groups and votes
public record ReplicaExporter(
        Path directory, Journal journal, Set<Integer> groups, @Nullable NodeIdentity identity) {

    /// Is notified when some groups' part of the export is fixed. Later changes of their replicas do not affect it.
    interface Listener {
        void onFilesCopied(IntPredicate groups) throws IOException;
    }

    /// Exports a stopped node's replicas, which may be the last ones. A corrupt sealed segment is
    /// therefore copied as it is, and its error goes to `warnings`.
    public void writeTo(BackupFrameSink frames, Consumer<String> warnings) throws IOException {
        writeTo(frames, _ -> {}, (_, _, error) -> warnings.accept(error));
    }

    void writeTo(BackupFrameSink frames, Listener listener, CorruptSegmentHandler corruption)
            throws IOException {
        if (identity != null) {
            BackupFileCopier.writeChunk(frames, NodeIdentity.FILE, 0, identity.encode());
        }
        // The node cannot serve while these groups lag, so they never defer a snapshot, and go
        // first.
        IntPredicate isShared =
                id ->
                        GroupKind.META.has(id)
                                || GroupKind.SERVICES.has(id)
                                || GroupKind.KEYSPACE.has(id);
        long sharedEnd = copyFiles(isShared, frames, listener, corruption);
        long end = copyFiles(isShared.negate(), frames, listener, corruption);
        try {
            journal.replay(
                    end, new RecordCopier(frames, id -> isShared.test(id) ? sharedEnd : end));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /// Returns the journal position up to which the groups' records match the copied files.
    private long copyFiles(
            IntPredicate selected,
            BackupFrameSink frames,
            Listener listener,
            CorruptSegmentHandler corruption)
            throws IOException {
        BackupFileCopier files =
                new BackupFileCopier(directory, selected.and(this::includes), corruption);
        long end;
        do {
            files.copyNewFiles(frames);
            end = journal.synced();
            // The journal may refer to a snapshot that was created meanwhile.
        } while (files.hasNewFiles());
        listener.onFilesCopied(selected);
        return end;
    }

    private boolean includes(int group) {
        return groups.contains(group)
                || (identity != null
                        && (!GroupKind.isKnown(group) || GroupKind.of(group).isNodeLocal()));
    }

    private final class RecordCopier implements Journal.ReplayHandler {
        private final BackupFrameSink frames;
        private final IntToLongFunction endByGroup;

        RecordCopier(BackupFrameSink frames, IntToLongFunction endByGroup) {
            this.endByGroup = endByGroup;
            this.frames = frames;
        }

        @Override
        public void onRecord(
                RecordType type,
                int group,
                long baseOffset,
                long lastOffset,
                int epoch,
                long recordEnd,
                ByteBuffer payload) {
            if (!includes(group)
                    || recordEnd > endByGroup.applyAsLong(group)
                    || (type == RecordType.ELECTION_STATE && identity == null)) {
                return;
            }
            try {
                if (journal.isFull()) {
                    throw new IOException(
                            "The disk became full during the backup, which retains old journal segments: free disk space (disk.watermark-bytes) and retry");
                }
                frames.write(
                        BackupFrame.Type.RECORD,
                        BackupRecordHeader.encode(type, group, baseOffset, lastOffset, epoch),
                        payload);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public boolean onCorruptRecord(
                RecordType type,
                int group,
                long baseOffset,
                long lastOffset,
                int epoch,
                long recordEnd,
                ByteBuffer payload) {
            return !includes(group);
        }
    }
}
