package io.mainstay.kernel.group.segment;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The files of one replica's sealed segments: `segments/<group>/manifest`, and `<number>.sealed`
/// for each segment that it lists. A linked segment also has `<number>.index`. Any other file is left
/// over from a crash.
public record SegmentDirectory(Disk disk, int group) {
    private static final String ROOT = "segments";

    private static final String MANIFEST = "manifest";
    private static final String SEALED = ".sealed";
    private static final String INDEX = ".index";
    private static final String TEMPORARY = ".tmp";
    private static final String MARKER = "/has-segments";

    /// Whether a path in the data directory belongs to any group's segments.
    public static boolean contains(String file) {
        return file.startsWith(ROOT + "/");
    }

    private String path() {
        return ROOT + "/" + group;
    }

    private String path(String name) {
        return path() + "/" + name;
    }

    /// Returns a segment's path in the data directory.
    public String file(SealedSegment segment) {
        return path(segment.number() + SEALED);
    }

    String indexFile(SealedSegment segment) {
        return path(segment.number() + INDEX);
    }

    String manifestFile() {
        return path(MANIFEST);
    }

    private List<String> files(SealedSegment segment) {
        return segment.isLinked()
                ? List.of(file(segment), indexFile(segment))
                : List.of(file(segment));
    }

    /// Gives the temporary files of a segment their names.
    void install(SegmentBatch.Output output, SealedSegment segment) throws IOException {
        if (output.link() instanceof String link) {
            disk.rename(link, file(segment));
            disk.rename(output.name(), indexFile(segment));
        } else {
            disk.rename(output.name(), file(segment));
        }
    }

    void delete(SealedSegment segment) throws IOException {
        for (String file : files(segment)) {
            disk.delete(file);
        }
    }

    boolean isOnlyLink(SealedSegment segment) throws IOException {
        return segment.isLinked()
                && disk.exists(file(segment))
                && !disk.hasOtherLinks(file(segment));
    }

    /// @param file the segment's open [#file]
    SegmentIndex loadIndex(SealedSegment segment, Disk.File file) throws IOException {
        if (!segment.isLinked()) {
            return SegmentIndex.load(file::read, segment.bytes(), segment.count());
        }
        try (Disk.File index = disk.open(indexFile(segment), false)) {
            return SegmentIndex.loadLinked(index::read, segment);
        } catch (IOException e) {
            throw new IOException(
                    "cannot read its index " + segment.number() + INDEX + ": " + e.getMessage(), e);
        }
    }

    String temporaryFile(long number) {
        return path(number + TEMPORARY);
    }

    void sync() throws IOException {
        disk.syncDirectory(path());
    }

    /// Returns null if the replica has never sealed anything.
    @Nullable SegmentManifest readManifest() throws IOException {
        SegmentManifest manifest = null;
        if (disk.exists(path(MANIFEST))) {
            try (Disk.File file = disk.open(path(MANIFEST), false)) {
                ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
                file.read(bytes, 0);
                manifest = SegmentManifest.decode(bytes.flip());
            }
        } else if (!disk.exists(markerDirectory() + MARKER)
                && disk.list(path()).stream().noneMatch(name -> name.endsWith(SEALED))) {
            return null;
        }
        if (manifest == null) {
            throw new IOException(
                    "Segment manifest %s is missing or corrupt: replace this node, or restore its data directory from a backup"
                            .formatted(disk.describe(path(MANIFEST))));
        }
        return manifest;
    }

    /// Records beside the group's snapshots that a manifest is durable, so that the loss of this whole
    /// directory is noticed too. The marker is deleted with the snapshots.
    void recordManifest() throws IOException {
        disk.open(markerDirectory() + MARKER, true).close();
        disk.syncDirectory(markerDirectory());
    }

    private String markerDirectory() {
        return "snapshots/" + group;
    }

    /// Writes the next manifest, which has no effect before [#installManifest].
    void prepareManifest(SegmentManifest manifest) throws IOException {
        try (Disk.File file = disk.open(path(MANIFEST + TEMPORARY), true)) {
            file.truncate(0);
            file.write(manifest.encode(), 0);
            file.sync();
        }
    }

    /// Durable on return. After an exception, a restart may find either manifest.
    void installManifest() throws IOException {
        disk.rename(path(MANIFEST + TEMPORARY), path(MANIFEST));
        sync();
    }

    /// Deletes the files that the manifest does not list.
    void deleteUnlisted(SegmentManifest manifest) throws IOException {
        Set<String> keep = new HashSet<>(Set.of(path(MANIFEST)));
        manifest.segments().forEach(segment -> keep.addAll(files(segment)));
        deleteExcept(keep);
    }

    /// Deletes the files of a group that has no replica on this node. Durable on return.
    public void deleteAll() throws IOException {
        deleteExcept(Set.of());
        // An earlier process may have deleted them without a sync.
        if (disk.exists(path())) {
            sync();
        }
    }

    private void deleteExcept(Set<String> keep) throws IOException {
        List<String> files =
                disk.list(path()).stream()
                        .map(this::path)
                        .filter(file -> !keep.contains(file))
                        .toList();
        for (String file : files) {
            disk.delete(file);
        }
        if (!files.isEmpty()) {
            sync();
        }
    }

    /// Discards the payloads at and above an address from a stopped replica. Required before its
    /// log diverges from its former leader's, which would give those addresses other content.
    public void truncate(long address) throws IOException {
        SegmentManifest manifest = readManifest();
        if (manifest != null && manifest.sealedEnd() > address) {
            prepareManifest(
                    new SegmentManifest(
                            address,
                            manifest.segments().stream()
                                    .filter(segment -> segment.start() < address)
                                    .map(segment -> segment.truncatedTo(address))
                                    .toList()));
            installManifest();
        }
    }

    /// Returns the segments that the stored manifest lists.
    ///
    /// @throws IOException if it is corrupt
    public List<SealedSegment> segments() throws IOException {
        return Objects.requireNonNullElse(readManifest(), SegmentManifest.EMPTY).segments();
    }

    /// Reads a whole segment, and returns the error if it is corrupt or missing.
    public Optional<String> findCorruption(SealedSegment segment) {
        try {
            verify(segment, 0, Long.MAX_VALUE);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(describeCorruption(segment, e));
        }
    }

    /// Reads every segment without changing anything, and returns the error of each corrupt file.
    public Map<String, String> verify() {
        Map<String, String> errors = new LinkedHashMap<>();
        try {
            for (SealedSegment segment : segments()) {
                findCorruption(segment).ifPresent(error -> errors.put(file(segment), error));
            }
        } catch (IOException e) {
            errors.put(path(MANIFEST), String.valueOf(e.getMessage()));
        }
        return errors;
    }

    /// See [SegmentIndex#verify]. Opens the file anew, so that a deleted file is noticed.
    int verify(SealedSegment segment, int first, long maxBytes) throws IOException {
        try (Disk.File file = disk.open(file(segment), false)) {
            return loadIndex(segment, file).verify(file::read, first, maxBytes);
        }
    }

    String describeCorruption(SealedSegment segment, IOException cause) {
        return "Sealed segment %s is corrupt or missing: %s"
                .formatted(disk.describe(file(segment)), cause.getMessage());
    }
}
