package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameSink;
import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.segment.SealedSegment;
import io.mainstay.kernel.group.segment.SegmentDirectory;
import io.mainstay.kernel.group.segment.SegmentExport;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.config.DataDirectoryValidator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Copies the files of a data directory into a backup unchanged. Skips the journal, which is copied
/// record by record, and the files that belong to the running process. See [SegmentExport] for sealed segments.
final class BackupFileCopier {

    private static final int CHUNK_BYTES = 1 << 20;

    /// The addresses and keys of a cluster's nodes must not reach another cluster.
    private static final Set<String> EXCLUDED =
            Set.of(
                    NodeIdentity.FILE,
                    ClusterDirectory.REMOVED,
                    "journal",
                    "history",
                    "lock",
                    "peers",
                    "peer.pem",
                    "authority",
                    "joining",
                    DataDirectoryValidator.STANDBY,
                    DataDirectoryValidator.SUPERSEDED,
                    DataDirectoryValidator.LISTENERS_FILE,
                    BackupRestorer.UNFINISHED_MARKER);

    /// The files of a raft group are in directories such as `snapshots/3` and `index/3`.
    private static final Pattern GROUP_FILE = Pattern.compile("[^/]+/(\\d{1,5})/.+");

    /// Stands for the files that belong to the node.
    static final int NO_GROUP = -1;

    /// Throws to abort the copy. Otherwise the segment is copied as it is.
    interface CorruptSegmentHandler {
        void onCorrupt(int group, SealedSegment segment, String error) throws IOException;
    }

    private final CorruptSegmentHandler corruption;
    private final Path directory;
    private final IntPredicate includes;
    private final Set<String> copied = new HashSet<>();
    private final Set<Integer> verifiedGroups = new HashSet<>();

    /// @param includes selects the files by their raft group, or by [#NO_GROUP]
    BackupFileCopier(Path directory, IntPredicate includes, CorruptSegmentHandler corruption) {
        this.corruption = corruption;
        this.includes = includes;
        this.directory = directory;
    }

    /// Returns the relative paths, separated by `/` and sorted, without files that are still being
    /// written.
    private List<String> fileNames() throws IOException {
        while (true) {
            try {
                return listOnce();
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) {
                    throw e.getCause();
                }
                // A file was deleted during the listing: retry.
            }
        }
    }

    private List<String> listOnce() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString().replace('\\', '/'))
                    .filter(name -> !EXCLUDED.contains(name.split("/")[0]))
                    .filter(name -> !name.startsWith(DataDirectoryValidator.DISCARDED_PREFIX))
                    .filter(name -> !name.endsWith(".tmp"))
                    .filter(name -> includes.test(groupOf(name)))
                    .sorted()
                    .toList();
        }
    }

    boolean hasNewFiles() throws IOException {
        return !copied.containsAll(fileNames());
    }

    /// Copies the files that were not copied yet. A file that is deleted meanwhile is no longer
    /// needed, because a newer file has replaced it.
    void copyNewFiles(BackupFrameSink to) throws IOException {
        for (String name : fileNames()) {
            boolean isOfSegments = SegmentDirectory.contains(name) && groupOf(name) != NO_GROUP;
            if (isOfSegments && verifiedGroups.add(groupOf(name))) {
                copySegments(groupOf(name), to);
            }
            if (copied.add(name) && !isOfSegments) {
                copy(name, to);
            }
        }
    }

    /// Verifies each sealed segment just before its copy, so that the disk reads it once.
    private void copySegments(int group, BackupFrameSink to) throws IOException {
        SegmentDirectory segments = new SegmentDirectory(RealPlatform.at(directory).disk(), group);
        SegmentExport export =
                new SegmentExport(
                        segments, (name, position, chunk) -> writeChunk(to, name, position, chunk));
        for (SealedSegment segment : segments.segments()) {
            Optional<String> error = segments.findCorruption(segment);
            if (error.isPresent()) {
                corruption.onCorrupt(group, segment, error.get());
            }
            export.write(segment);
        }
        export.writeManifest();
    }

    private void copy(String name, BackupFrameSink to) throws IOException {

        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        try (FileChannel file = FileChannel.open(directory.resolve(name))) {
            long position = 0;
            do {
                chunk.clear();
                while (chunk.hasRemaining() && file.read(chunk, position + chunk.position()) > 0) {}
                chunk.flip();
                writeChunk(to, name, position, chunk);
                position += chunk.limit();
            } while (chunk.limit() == CHUNK_BYTES);
        } catch (NoSuchFileException deleted) {
            return;
        }
    }

    static int groupOf(String name) {
        Matcher file = GROUP_FILE.matcher(name);
        return file.matches() ? Integer.parseInt(file.group(1)) : NO_GROUP;
    }

    static void writeChunk(BackupFrameSink to, String name, long position, ByteBuffer chunk)
            throws IOException {
        byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
        ByteBuffer header =
                ByteBuffer.allocate(Short.BYTES + encoded.length + Long.BYTES)
                        .putShort((short) encoded.length)
                        .put(encoded)
                        .putLong(position)
                        .flip();
        to.write(BackupFrame.Type.FILE, header, chunk);
    }
}
