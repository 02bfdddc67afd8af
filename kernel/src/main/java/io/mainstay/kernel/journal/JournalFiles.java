package io.mainstay.kernel.journal;

import io.mainstay.kernel.journal.Journal.CorruptJournalException;
import io.mainstay.platform.Disk;

import java.io.IOException;
import java.util.TreeMap;

/// Finds the segments of a data directory and checks that their sequence has no gaps.
///
/// A segment's header is durable before the file gets a segment name, so an unreadable header means
/// corruption, never a torn write. The file [#INITIALIZED_MARKER] distinguishes a journal that lost
/// all its segments from a new one.
final class JournalFiles {

    static final String INITIALIZED_MARKER = Segment.DIRECTORY + "/begun";

    private JournalFiles() {}

    /// Returns the names of the segment files, by sequence number.
    static TreeMap<Long, String> segmentNames(Disk disk) throws IOException {
        TreeMap<Long, String> names = new TreeMap<>();
        for (String name : disk.list(Segment.DIRECTORY)) {
            if (name.matches("\\d{16}" + Segment.SUFFIX.replace(".", "\\."))) {
                String digits = name.substring(0, name.length() - Segment.SUFFIX.length());
                names.put(Long.parseLong(digits), Segment.DIRECTORY + "/" + name);
            }
        }
        return names;
    }

    /// Returns the segment size from the first readable header, or 0 if there is none. All segments
    /// have the same size.
    static int segmentBytes(Disk disk) throws IOException {
        for (String name : segmentNames(disk).values()) {
            try (Disk.File file = disk.open(name, false)) {
                Segment.FileHeader header = Segment.readFileHeader(file);
                if (header != null && header.isKnownVersion()) {
                    return header.totalBytes();
                }
            }
        }
        return 0;
    }

    /// Returns the size of the existing segments, or the configured size if there are none. A data
    /// directory keeps its size even if the default changes.
    ///
    /// @throws IOException if the configured size is neither the existing size nor the default
    static int segmentBytes(Disk disk, JournalConfig config) throws IOException {
        int existing = segmentBytes(disk);
        if (existing == 0 || existing == config.segmentBytes()) {
            return config.segmentBytes();
        }
        if (config.segmentBytes() != JournalConfig.DEFAULT.segmentBytes()) {
            throw new IOException(
                    "journal.segment-bytes is "
                            + config.segmentBytes()
                            + ", but "
                            + disk.describe(Segment.DIRECTORY)
                            + " was created with segments of "
                            + existing
                            + " bytes, which cannot be changed: remove the key or set it to "
                            + existing);
        }
        return existing;
    }

    static TreeMap<Long, Segment> openSegments(Disk disk, int segmentBytes) throws IOException {
        TreeMap<Long, Segment> segments = new TreeMap<>();
        try {
            for (var entry : segmentNames(disk).entrySet()) {
                open(disk, segmentBytes, segments, entry.getKey(), entry.getValue());
            }
        } catch (IOException e) {
            for (Segment segment : segments.values()) {
                segment.file().close();
            }
            throw e;
        }
        if (segments.isEmpty() && disk.exists(INITIALIZED_MARKER)) {
            throw new CorruptJournalException(
                    "All journal segments in " + disk.describe(Segment.DIRECTORY) + " are missing");
        }
        return segments;
    }

    private static void open(
            Disk disk,
            int segmentBytes,
            TreeMap<Long, Segment> segments,
            long sequence,
            String name)
            throws IOException {
        if (!segments.isEmpty() && segments.lastKey() != sequence - 1) {
            throw missingSegment(disk, segments.lastKey() + 1, segmentBytes);
        }
        Disk.File file = disk.open(name, false);
        Segment.FileHeader header = Segment.readFileHeader(file);
        long size = file.size();
        if (header != null
                && header.sequence() == sequence
                && header.isKnownVersion()
                && header.totalBytes() == segmentBytes
                && size == segmentBytes) {
            segments.put(sequence, new Segment(name, file, sequence, header.salt()));
            return;
        }
        file.close();
        if (header != null
                && header.sequence() == sequence
                && header.totalBytes() == segmentBytes) {
            checkSize(disk, name, header, size);
        }
        if (header == null || header.sequence() != sequence) {
            throw new CorruptJournalException(
                    "Journal segment "
                            + disk.describe(name)
                            + " is corrupt at bytes 0 to "
                            + Segment.FILE_HEADER_BYTES
                            + ": positions "
                            + sequence * segmentBytes
                            + " to "
                            + (sequence + 1) * segmentBytes
                            + " cannot be read");
        }
        throw new CorruptJournalException(
                "Journal segment "
                        + disk.describe(name)
                        + " has format "
                        + header.version()
                        + " and a segment size of "
                        + header.totalBytes()
                        + " bytes; expected format 1 and, like the other segments, "
                        + segmentBytes
                        + " bytes");
    }

    /// A segment's full size is durable before it gets its name. A shorter file was therefore
    /// truncated externally, and the lost part may have held records and sync marks.
    private static void checkSize(Disk disk, String name, Segment.FileHeader header, long size)
            throws CorruptJournalException {
        if (size != header.totalBytes()) {
            long base = header.sequence() * header.totalBytes();
            throw new CorruptJournalException(
                    "Journal segment "
                            + disk.describe(name)
                            + " is truncated to "
                            + size
                            + " bytes of "
                            + header.totalBytes()
                            + ": positions "
                            + (base + size)
                            + " to "
                            + (base + header.totalBytes())
                            + " are missing");
        }
    }

    static CorruptJournalException corruptSegment(
            Disk disk, String name, int at, long position, long durableBelow) {
        return new CorruptJournalException(
                "Journal segment "
                        + disk.describe(name)
                        + " is corrupt at byte "
                        + at
                        + ": positions "
                        + position
                        + " to "
                        + durableBelow
                        + " were durable and cannot be read");
    }

    static CorruptJournalException missingSegment(Disk disk, long sequence, int segmentBytes) {
        return new CorruptJournalException(
                "Journal segment "
                        + disk.describe(Segment.nameOf(sequence))
                        + " is missing: positions "
                        + sequence * segmentBytes
                        + " to "
                        + (sequence + 1) * segmentBytes
                        + " cannot be read");
    }
}
