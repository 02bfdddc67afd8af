package io.mainstay.server.backup;

import io.mainstay.common.Check;
import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameReader;
import io.mainstay.common.backup.BackupFrameSink;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.journal.Journal.JournalFailedException;
import io.mainstay.kernel.journal.Journal.JournalFullException;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.recovery.ForceNewCluster;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.directory.DrillMarker;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/// Creates a data directory from a backup: the files unchanged, and a new journal with the same
/// records.
///
/// No node starts on the directory while the file [#UNFINISHED_MARKER] exists. So a restore that a
/// crash or a full disk interrupted is never mistaken for a node, and the same command restarts it.
/// The restored directory belongs to a new cluster.
public final class BackupRestorer {

    /// The marker file of a restore that has started and not finished.
    public static final String UNFINISHED_MARKER = DataDirectoryValidator.RESTORE_UNFINISHED;

    /// Entries that an empty directory may contain: the lock file of a rejected restore, and the
    /// `lost+found` of a dedicated file system.
    private static final Set<String> IGNORED_ENTRIES = Set.of("lock", "lost+found");

    /// Allows only file names that cannot escape the data directory.
    private static final Pattern SAFE_FILE_NAME =
            Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]*(/[A-Za-z0-9_-][A-Za-z0-9._-]*)*");

    private static final long SYNC_INTERVAL_BYTES = 64L << 20;

    private final Platform platform;
    private final Disk disk;
    private final Content content;
    private final BackupHeader header;
    private final SingleGroupConversion conversion;

    /// Null if the whole backup is restored.
    private final @Nullable BackupShare share;

    private final Set<String> directories = new TreeSet<>(Set.of(""));
    private @Nullable SegmentedJournal journal;
    private Disk.@Nullable File file;
    private String fileName = "";
    private byte[] identity = new byte[0];
    private long unsyncedBytes;

    private BackupRestorer(
            Platform platform, Content content, BackupHeader header, @Nullable BackupShare share) {
        this.share = share;
        this.platform = platform;
        this.disk = platform.disk();
        this.content = content;
        this.header = header;
        this.conversion = new SingleGroupConversion(header.converted());
    }

    /// Reads a whole backup to verify it, without changing anything.
    ///
    /// @param name the backup's name, for error messages
    /// @throws IOException with a user-facing message if the backup could not be restored
    public static BackupHeader verify(InputStream backup, String name) throws IOException {
        BackupFrameReader frames = new BackupFrameReader(backup, name);
        BackupHeader header = readHeader(frames, name);
        BackupFrame frame = frames.next();
        while (frame.type() != BackupFrame.Type.END) {
            if (frame.type() == BackupFrame.Type.RECORD) {
                BackupRecordHeader.decode(frame.payload());
            }
            frame = frames.next();
        }
        return header;
    }

    /// Reads only the start of a backup.
    public static BackupHeader readHeader(InputStream backup, String name) throws IOException {
        return readHeader(new BackupFrameReader(backup, name), name);
    }

    static BackupHeader readHeader(BackupFrameReader frames, String name) throws IOException {
        BackupFrame first = frames.next();
        if (first.type() != BackupFrame.Type.HEAD) {
            throw new IOException(name + " does not start with a backup header");
        }
        return BackupHeader.decode(first);
    }

    /// Restores a backup. The result is durable on return.
    ///
    /// @param directory a new or empty directory, or one left by an unfinished restore
    /// @throws IOException with a user-facing message; no node starts on a partly restored
    ///     directory
    public static BackupHeader restoreInto(Path directory, InputStream backup, String name)
            throws IOException {
        return restoreInto(directory, backup, name, false);
    }

    /// Like [#restoreInto(Path, InputStream, String)], optionally as a [drill][DrillMarker].
    public static BackupHeader restoreInto(
            Path directory, InputStream backup, String name, boolean isDrill) throws IOException {
        BackupFrameReader frames = new BackupFrameReader(backup, name);
        BackupHeader header = readHeader(frames, name);
        Content content =
                sink -> {
                    frames.transferTo(sink);
                    if (isDrill) {
                        DrillMarker.write(directory);
                    }
                };
        restoreStream(directory, header, content, name, null);
        return header;
    }

    /// Like [#restoreInto(Path, InputStream, String)], for one part. Writes nothing of the others.
    ///
    /// @param backup a second stream of the backup from which `share` was computed
    public static void restorePart(
            Path directory, InputStream backup, String name, BackupShare share) throws IOException {
        CRC32 crc = new CRC32();
        BackupFrameReader frames = new BackupFrameReader(new CheckedInputStream(backup, crc), name);
        Content content =
                sink -> {
                    frames.transferTo(sink);
                    if (crc.getValue() != share.backupChecksum()) {
                        throw new IOException(name + " was replaced during the restore");
                    }
                };
        restoreStream(
                directory,
                readHeader(frames, name),
                content,
                "Part %s of %s".formatted(share.part().label(), name),
                share);
    }

    private static void restoreStream(
            Path directory,
            BackupHeader header,
            Content content,
            String name,
            @Nullable BackupShare share)
            throws IOException {
        try {
            restore(directory, header, content, name, share);
        } catch (IOException e) {
            if (!Files.exists(directory.resolve(UNFINISHED_MARKER))) {
                throw e;
            }
            throw new IOException(
                    "%s (%s holds an unfinished restore, which the next one replaces)"
                            .formatted(e.getMessage(), directory),
                    e);
        }
    }

    /// Produces the file and record frames of a backup.
    public interface Content {
        void writeTo(BackupFrameSink frames) throws IOException;
    }

    /// Like the other `restoreInto`, for frames that are in no file.
    public static void restoreInto(
            Path directory, BackupHeader header, Content content, String name) throws IOException {
        restore(directory, header, content, name, null);
    }

    private static void restore(
            Path directory,
            BackupHeader header,
            Content content,
            String name,
            @Nullable BackupShare share)
            throws IOException {
        try (Closeable _ = lockUnused(directory)) {
            Platform platform = RealPlatform.at(directory);
            clear(directory);
            long free = platform.disk().usableBytes();
            long needed = share == null ? header.bytes() : share.bytes() + header.segmentBytes();
            if (free < needed) {
                throw new IOException(
                        "%s needs about %,d MB, but the disk of %s has only %,d MB free"
                                .formatted(name, needed / 1_000_000, directory, free / 1_000_000));
            }
            new BackupRestorer(platform, content, header, share).run();
        }
    }

    /// Locks a directory for a restore; see [#requireUnused].
    public static Closeable lockUnused(Path directory) throws IOException {
        requireUnused(directory);
        if (RealPlatform.at(directory).disk().tryLock("lock") instanceof Closeable lock) {
            return lock;
        }
        throw new IOException(
                "Data directory %s is in use by a node or another restore".formatted(directory));
    }

    /// @throws IOException with a user-facing message if nothing can be restored into the directory
    public static void requireUnused(Path directory) throws IOException {
        if (Files.exists(directory.resolve(UNFINISHED_MARKER))) {
            return;
        }
        Optional<String> problem = DataDirectoryValidator.findProblem(directory);
        if (problem.isPresent()) {
            throw new IOException(problem.get());
        }
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            if (entries.anyMatch(
                    each -> !IGNORED_ENTRIES.contains(each.getFileName().toString()))) {
                throw new IOException(
                        "%s is not empty, and a restore never overwrites files: choose an empty directory with --data"
                                .formatted(directory));
            }
        }
    }

    /// Removes the leftovers of an earlier attempt.
    private static void clear(Path directory) throws IOException {
        if (Files.exists(directory.resolve(UNFINISHED_MARKER))) {
            deleteAllExcept(directory, UNFINISHED_MARKER);
        }
    }

    /// Empties a locked data directory, apart from one of its entries.
    public static void deleteAllExcept(Path directory, String kept) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
                String top = directory.relativize(each).toString().split("/")[0];
                if (!top.isEmpty() && !IGNORED_ENTRIES.contains(top) && !top.equals(kept)) {
                    Files.delete(each);
                }
            }
        }
    }

    private void run() throws IOException {
        disk.open(UNFINISHED_MARKER, true).close();
        disk.syncDirectory("");
        unpack();
        RestoreFinisher finisher = new RestoreFinisher(platform, header.segmentBytes());
        if (!header.createdAt().isEmpty()) {
            finisher.setLastTime(Instant.parse(header.createdAt()).toEpochMilli());
        }
        if (share != null) {
            share.identity().write(disk);
        }
        if (includes(GroupKind.META.id(1))) {
            convertSingleGroups();
        }
        if (share != null) {
            finisher.finishPart(share.part(), share.remoteGroups());
        } else if (header.singleVoter()) {
            finisher.finishStandalone();
        } else {
            finisher.finishCluster();
        }
        disk.delete(UNFINISHED_MARKER);
        disk.syncDirectory("");
    }

    /// Writes the files and records of a backup into an empty, locked directory, and no more.
    static void unpack(Platform platform, BackupHeader header, Content content) throws IOException {
        new BackupRestorer(platform, content, header, null).unpack();
    }

    private void unpack() throws IOException {
        try {
            restoreFrames();
        } catch (JournalFullException | JournalFailedException failed) {
            throw new IOException(
                    "The disk of %s is full or has failed: %s"
                            .formatted(disk.describe("journal"), failed.getMessage()),
                    failed);
        } finally {
            closeFile();
            SegmentedJournal opened = journal;
            if (opened != null) {
                opened.close();
            }
        }
        for (String directory : directories) {
            disk.syncDirectory(directory);
        }
        try (Disk.File identityFile = disk.open(NodeIdentity.FILE, true)) {
            identityFile.write(ByteBuffer.wrap(identity), 0);
            identityFile.sync();
        }
    }

    private boolean includes(int group) {
        return share == null || share.includes(group);
    }

    private void convertSingleGroups() throws IOException {
        if (!header.converted().isEmpty()) {
            try (SegmentedJournal restored = openJournal()) {
                ForceNewCluster.appendToMeta(
                        platform,
                        restored,
                        conversion.toMetaEntry(NodeIdentity.read(disk).nodeId()));
            }
        }
    }

    private void restoreFrames() throws IOException {
        content.writeTo(
                (type, parts) -> {
                    switch (type) {
                        case FILE -> writeFileChunk(concatenate(parts));
                        case RECORD -> appendRecord(concatenate(parts));
                        case HEAD, END, FAILED ->
                                throw new IOException("The backup contains a second header");
                    }
                });
        journal().flush();
        journal().sync();
    }

    private static ByteBuffer concatenate(ByteBuffer[] parts) {
        if (parts.length == 1) {
            return parts[0].duplicate();
        }
        ByteBuffer all =
                ByteBuffer.allocate(Stream.of(parts).mapToInt(ByteBuffer::remaining).sum());
        Stream.of(parts).forEach(part -> all.put(part.duplicate()));
        return all.flip();
    }

    private void writeFileChunk(ByteBuffer payload) throws IOException {
        BackupFileChunk chunk = BackupFileChunk.decode(payload);
        String name = conversion.rename(chunk.name());
        if (name.equals(NodeIdentity.FILE)) {
            identity = new byte[chunk.bytes().remaining()];
            chunk.bytes().get(identity);
            return;
        }
        if (!SAFE_FILE_NAME.matcher(name).matches()) {
            throw new IOException("The backup contains an invalid file name");
        }
        if (!includes(BackupFileCopier.groupOf(name))) {
            return;
        }
        if (!name.equals(fileName)) {
            closeFile();
            file = disk.open(name, true);
            fileName = name;
            directories.add(name.substring(0, Math.max(0, name.lastIndexOf('/'))));
        }
        Check.present(file, "no file is open").write(chunk.bytes(), chunk.position());
    }

    private void closeFile() throws IOException {
        Disk.File open = file;
        if (open != null) {
            file = null;
            try (open) {
                open.sync();
            }
        }
    }

    private void appendRecord(ByteBuffer payload) throws IOException {
        BackupRecordHeader record = BackupRecordHeader.decode(payload);
        int group = conversion.rename(record.group());
        // Votes belong to the node of the backup, whose place only part 1 takes.
        if (!includes(group)
                || (record.type() == RecordType.ELECTION_STATE
                        && !includes(BackupFileCopier.NO_GROUP))) {
            return;
        }
        unsyncedBytes += payload.remaining();
        journal()
                .append(
                        record.type(),
                        group,
                        record.baseOffset(),
                        record.lastOffset(),
                        record.epoch(),
                        payload,
                        true);
        if (unsyncedBytes >= SYNC_INTERVAL_BYTES) {
            unsyncedBytes = 0;
            journal().flush();
            journal().sync();
        }
    }

    private SegmentedJournal journal() throws IOException {
        SegmentedJournal opened = journal;
        if (opened == null) {
            opened = openJournal();
            opened.replay(
                    (type, group, baseOffset, lastOffset, epoch, recordEnd, bytes) ->
                            Check.that(false, "a new journal must be empty"));
            journal = opened;
        }
        return opened;
    }

    private SegmentedJournal openJournal() throws IOException {
        return SegmentedJournal.open(new JournalConfig(header.segmentBytes(), 0), platform);
    }
}
