package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameWriter;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.head.base.NodeBackup;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.engine.SnapshotLoadPolicy;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;

/// Writes a crash-consistent backup of a running node: the state that a power failure would leave.
///
/// The files that snapshots need come first, then the journal up to a synced position. The kernel
/// retains both meanwhile (see [RaftGroups#pinFiles]), and clients are served as usual. One
/// position cuts the logs of all raft groups, so no acknowledged change is present in one log and
/// missing from another. A node in a cluster first waits until it has everything that the other
/// nodes acknowledged.
public final class NodeBackupWriter implements NodeBackup {

    private static final Logger LOG = LoggerFactory.getLogger(NodeBackupWriter.class);

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

    private final Path directory;
    private final String node;
    private final String version;
    private final RaftGroups groups;
    private final Journal journal;
    private final Platform platform;

    public NodeBackupWriter(
            Path directory,
            String node,
            String version,
            RaftGroups groups,
            Journal journal,
            Platform platform) {
        this.directory = directory;
        this.node = node;
        this.version = version;
        this.groups = groups;
        this.journal = journal;
        this.platform = platform;
    }

    @Override
    public void write(OutputStream to, Consumer<@Nullable IOException> onDone) {
        platform.threads()
                .start(
                        "mainstay-backup",
                        () -> {
                            IOException failure = null;
                            try {
                                write(to);
                            } catch (IOException e) {
                                failure = e;
                            } catch (RuntimeException | Error e) {
                                LOG.error("Backup failed", e);
                                failure = new IOException("Backup failed: " + e, e);
                            }
                            onDone.accept(failure);
                        });
    }

    /// Writes one backup and returns when it is complete.
    void write(OutputStream to) throws IOException {
        SnapshotLoadPolicy.requireLoaded(groups);
        List<RaftGroup> dataReplicas = groups.hosted(GroupKind.DATA);
        if (!groups.isStandalone()) {
            if (dataReplicas.isEmpty()) {
                throw new IOException(
                        "This node has no data replicas: run the backup on a node that has them ('mainstay cluster status --groups' lists them)");
            }
            try {
                groups.awaitCaughtUp(CATCH_UP_TIMEOUT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
        try (Closeable retention = groups.pinFiles()) {
            // Replicas cannot change while the files are pinned.
            if (!groups.hosted(GroupKind.DATA).equals(dataReplicas)) {
                throw new IOException(
                        "The data replicas of this node have just changed: retry the backup");
            }
            BackupFrameWriter frames = new BackupFrameWriter(to);
            frames.write(BackupFrame.Type.HEAD, header().encode());
            try {
                writeContent(frames);
            } catch (IOException e) {
                frames.write(
                        BackupFrame.Type.FAILED,
                        StandardCharsets.UTF_8.encode(String.valueOf(e.getMessage())));
                throw e;
            }
        }
    }

    private void writeContent(BackupFrameWriter frames) throws IOException {
        BackupFileCopier files = new BackupFileCopier(directory);
        long end;
        do {
            files.copyNewFiles(frames);
            end = journal.synced();
            // The journal may refer to a snapshot that was created meanwhile.
        } while (files.hasNewFiles());
        try {
            journal.replay(end, new RecordCopier(frames));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        frames.write(BackupFrame.Type.END);
        LOG.info("Backup written up to journal position {}", end);
    }

    private BackupHeader header() {
        var journalStats = journal.stats();
        return new BackupHeader(
                Instant.ofEpochMilli(platform.clock().wallMs())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString(),
                node,
                version,
                groups.clusterId(),
                journalStats.segmentBytes(),
                (long) journalStats.segments() * journalStats.segmentBytes(),
                groups.isStandalone());
    }

    private final class RecordCopier implements Journal.ReplayHandler {

        private final BackupFrameWriter frames;

        RecordCopier(BackupFrameWriter frames) {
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
    }
}
