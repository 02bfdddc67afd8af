package io.mainstay.kernel.journal;

import io.mainstay.kernel.journal.RecordFormat.Header;
import io.mainstay.kernel.journal.VerifyReport.Corruption;
import io.mainstay.kernel.journal.VerifyReport.GroupCount;
import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Verifies the whole journal of a data directory without changing it, and continues past any
/// corruption.
///
/// Intended for a stopped node. On a running node it sees a momentary state of the tail. Single
/// use, on one thread.
public final class JournalVerifier {

    private final Disk disk;
    private final List<Gap> gaps = new ArrayList<>();
    private final List<Corruption> corruptions = new ArrayList<>();
    private final TreeMap<Integer, GroupCount> groups = new TreeMap<>();
    private int segmentBytes;
    private long durableBelow = -1;
    private long oldestNeeded = 1;
    private long records;
    private long end;
    private @Nullable RecordType lastType;

    private JournalVerifier(Disk disk) {
        this.disk = disk;
    }

    /// @throws IOException if a file cannot be read at all
    public static VerifyReport verify(Disk disk) throws IOException {
        return new JournalVerifier(disk).run();
    }

    /// Checks the configured segment size as a startup would, without reading the records.
    ///
    /// @throws IOException if `config` has a different segment size than the directory was created
    ///     with
    public static void checkSize(Disk disk, JournalConfig config) throws IOException {
        JournalFiles.segmentBytes(disk, config);
    }

    private VerifyReport run() throws IOException {
        TreeMap<Long, String> names = JournalFiles.segmentNames(disk);
        segmentBytes = JournalFiles.segmentBytes(disk);
        long previous = 0;
        for (var entry : names.entrySet()) {
            long sequence = entry.getKey();
            for (long hole = previous + 1; previous > 0 && hole < sequence; hole++) {
                reportMissing(hole);
            }
            try (Disk.File file = disk.open(entry.getValue(), false)) {
                verifySegment(sequence, entry.getValue(), file);
            }
            previous = sequence;
        }
        if (names.isEmpty()
                ? disk.exists(JournalFiles.INITIALIZED_MARKER)
                : lastType == RecordType.SEGMENT_END) {
            reportMissing(previous + 1);
        }
        if (!names.isEmpty() && names.firstKey() > oldestNeeded) {
            reportMissing(names.firstKey() - 1);
        }
        long tailBytes = 0;
        for (Gap gap : gaps) {
            if (gap.position() < durableBelow) {
                corruptions.add(gap.toCorruption("durable data is corrupt"));
            } else if (lastType != RecordType.CLEAN_STOP) {
                tailBytes += gap.dirtyBytes();
            }
        }
        corruptions.sort(java.util.Comparator.comparingLong(Corruption::position));
        return new VerifyReport(
                names.size(),
                segmentBytes,
                names.isEmpty() ? 0 : names.firstKey() * segmentBytes,
                end,
                durableBelow,
                lastType == RecordType.CLEAN_STOP,
                records,
                tailBytes,
                corruptions,
                List.copyOf(groups.values()));
    }

    private void reportMissing(long sequence) {
        corruptions.add(
                new Corruption(
                        disk.describe(Segment.nameOf(sequence)),
                        sequence * segmentBytes,
                        0,
                        segmentBytes,
                        "the file is missing"));
    }

    private void verifySegment(long sequence, String name, Disk.File file) throws IOException {
        Segment.FileHeader fileHeader = Segment.readFileHeader(file);
        if (fileHeader == null
                || fileHeader.sequence() != sequence
                || !fileHeader.isKnownVersion()) {
            corruptions.add(
                    new Corruption(
                            disk.describe(name),
                            sequence * segmentBytes,
                            0,
                            Math.max(segmentBytes, file.size()),
                            "the segment header is corrupt, so no record can be read"));
            lastType = null;
            return;
        }
        if (file.size() != segmentBytes) {
            corruptions.add(
                    new Corruption(
                            disk.describe(name),
                            sequence * segmentBytes + file.size(),
                            file.size(),
                            segmentBytes,
                            "the file is truncated to "
                                    + file.size()
                                    + " bytes of "
                                    + segmentBytes));
        }
        SegmentScan scan =
                new SegmentScan(new Segment(name, file, sequence, fileHeader.salt()), segmentBytes);
        long base = sequence * segmentBytes;
        int at = Segment.FILE_HEADER_BYTES;
        while (at >= 0) {
            int from = at;
            int scanEnd =
                    scan.scanRecords(
                            from,
                            (header, endInSegment, payload) -> {
                                track(header, base + endInSegment);
                                return header.type() != RecordType.SEGMENT_END;
                            });
            if (scanEnd > from && lastType == RecordType.SEGMENT_END) {
                return;
            }
            // The header may be intact although its payload is not, so search after it.
            at = scan.nextHeader(scanEnd + RecordFormat.ALIGNMENT);
            int to = at < 0 ? segmentBytes : at;
            gaps.add(
                    new Gap(
                            disk.describe(name),
                            base + scanEnd,
                            scanEnd,
                            to,
                            scan.countNonZeroBytes(scanEnd, to)));
        }
    }

    private void track(Header header, long recordEnd) {
        records++;
        lastType = header.type();
        end = recordEnd;
        durableBelow = Math.max(durableBelow, header.durableBelow());
        oldestNeeded = Math.max(oldestNeeded, header.oldestSegment());
        switch (header.type()) {
            case BATCH -> count(header, 1, header.lastOffset());
            case TRUNCATE, START_AT, RESET_TO_SNAPSHOT, ELECTION_STATE, BODIES ->
                    count(header, 0, -1);
            case SYNC_MARK, CLEAN_STOP, SEGMENT_END -> {}
        }
    }

    private void count(Header header, int batches, long lastOffset) {
        GroupCount before =
                groups.getOrDefault(header.group(), new GroupCount(header.group(), 0, 0, 0, -1));
        groups.put(
                header.group(),
                new GroupCount(
                        header.group(),
                        before.records() + 1,
                        before.batches() + batches,
                        before.bytes() + RecordFormat.recordBytes(header.payloadBytes()),
                        batches > 0 ? lastOffset : before.lastOffset()));
    }

    private record Gap(String file, long position, long from, long to, long dirtyBytes) {
        Corruption toCorruption(String reason) {
            return new Corruption(file, position, from, to, reason);
        }
    }
}
