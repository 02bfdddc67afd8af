package io.mainstay.kernel.journal;

import io.mainstay.kernel.journal.Journal.CorruptJournalException;
import io.mainstay.kernel.journal.RecordFormat.Header;
import io.mainstay.platform.Disk;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;

/// Scans all segments in order at startup, and distinguishes corruption from a torn tail.
final class JournalScan {

    private static final Logger LOG = LoggerFactory.getLogger(JournalScan.class);

    private static final int CHUNK_BYTES = 1 << 20;

    private final Disk disk;
    private final int segmentBytes;
    private final NavigableMap<Long, Segment> segments;
    private long highestMark = -1;
    private long oldestNeeded = 1;

    /// The highest sync mark after the first bad record; -1 if there is none or it has not been
    /// searched for yet.
    private long highestMarkInTail = -1;

    private boolean reachedSegmentEnd;
    private boolean cleanStop;

    JournalScan(Disk disk, int segmentBytes, NavigableMap<Long, Segment> segments) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.segments = segments;
    }

    /// Passes each intact record to `visitor` and returns the end position of the last one.
    ///
    /// @throws CorruptJournalException if a bad record is below a position that a sync mark
    ///     declares durable
    long run(Visitor visitor) throws IOException {
        long position = 0;
        for (Segment segment : segments.values()) {
            long base = segment.sequence() * segmentBytes;
            reachedSegmentEnd = false;
            int scanEnd =
                    new SegmentScan(segment, segmentBytes)
                            .scanRecords(
                                    Segment.FILE_HEADER_BYTES,
                                    new RecordVisitor(segment, base, visitor));
            position = base + scanEnd;
            if (!reachedSegmentEnd) {
                failIfCorrupt(segment, scanEnd);
                break;
            }
        }
        if (reachedSegmentEnd) {
            // A segment is closed only after its successor is durable.
            throw JournalFiles.missingSegment(disk, segments.lastKey() + 1, segmentBytes);
        }
        if (!segments.isEmpty() && segments.firstKey() > oldestNeeded) {
            throw JournalFiles.missingSegment(disk, segments.firstKey() - 1, segmentBytes);
        }
        return position;
    }

    private final class RecordVisitor implements SegmentScan.Visitor {
        private final Segment segment;
        private final long base;
        private final Visitor visitor;

        RecordVisitor(Segment segment, long base, Visitor visitor) {
            this.segment = segment;
            this.base = base;
            this.visitor = visitor;
        }

        @Override
        public boolean onRecord(Header header, int endInSegment, ByteBuffer payload) {
            track(header);
            if (!reachedSegmentEnd) {
                visitor.onRecord(header, base + endInSegment, payload);
            }
            return !reachedSegmentEnd;
        }

        /// A record that no sync mark covers is a torn tail and is never skipped.
        @Override
        public boolean onCorruptRecord(Header header, int endInSegment, ByteBuffer payload)
                throws IOException {
            if (base + endInSegment > highestMarkAfter(segment, endInSegment)
                    || !visitor.onCorruptRecord(header, base + endInSegment, payload)) {
                return false;
            }
            LOG.error(
                    "Journal segment {} is corrupt at bytes {} to {}: skipping a {} record of raft group {}, of which only the payloads are still needed",
                    disk.describe(segment.name()),
                    endInSegment - RecordFormat.recordBytes(header.payloadBytes()),
                    endInSegment,
                    header.type(),
                    header.group());
            return true;
        }
    }

    private void track(Header header) {
        reachedSegmentEnd = header.type() == RecordType.SEGMENT_END;
        cleanStop = header.type() == RecordType.CLEAN_STOP;
        highestMark = Math.max(highestMark, header.durableBelow());
        oldestNeeded = Math.max(oldestNeeded, header.oldestSegment());
    }

    /// Fails if a sync mark after the first bad record shows that this record was durable.
    private void failIfCorrupt(Segment segment, int scanEnd) throws IOException {
        long position = segment.sequence() * segmentBytes + scanEnd;
        long highest = highestMarkAfter(segment, scanEnd);
        if (highest > position) {
            throw JournalFiles.corruptSegment(disk, segment.name(), scanEnd, position, highest);
        }
    }

    private long highestMarkAfter(Segment segment, int scanEnd) throws IOException {
        if (highestMarkInTail < 0) {
            long highest = new SegmentScan(segment, segmentBytes).highestMark(scanEnd);
            for (Segment later : segments.tailMap(segment.sequence(), false).values()) {
                SegmentScan scan = new SegmentScan(later, segmentBytes);
                highest = Math.max(highest, scan.highestMark(Segment.FILE_HEADER_BYTES));
            }
            highestMarkInTail = highest;
        }
        return Math.max(highestMark, highestMarkInTail);
    }

    /// Returns the durable position according to the highest sync mark among the intact records; -1
    /// if there is none.
    long durableBelow() {
        return highestMark;
    }

    /// Zeroes the bytes after `tailStart`, so that they can never be mistaken for records, and
    /// deletes the later segments. It deletes the last one first, so that a power failure leaves no
    /// gap.
    ///
    /// Returns the number of non-zero bytes, or 0 after a clean stop, since a recycled file may
    /// contain stale bytes.
    long truncateTail(long tailStart) throws IOException {
        long bytes = 0;
        long sequence = tailStart / segmentBytes;
        for (Segment later :
                java.util.List.copyOf(segments.tailMap(sequence, false).descendingMap().values())) {
            bytes +=
                    new SegmentScan(later, segmentBytes)
                            .countNonZeroBytes(Segment.FILE_HEADER_BYTES, segmentBytes);
            later.file().close();
            disk.delete(later.name());
            disk.syncDirectory(Segment.DIRECTORY);
            segments.remove(later.sequence());
        }
        Segment last = segments.get(sequence);
        if (last != null) {
            bytes += zero(last, (int) (tailStart % segmentBytes));
        }
        return cleanStop ? 0 : bytes;
    }

    /// Leaves one non-zero byte until the zeros after it are durable. If their sync fails, the next
    /// startup reads zeros from the page cache that the disk does not have. That byte then shows
    /// that all of them must be rewritten.
    private long zero(Segment segment, int from) throws IOException {
        long dirty = new SegmentScan(segment, segmentBytes).countNonZeroBytes(from, segmentBytes);
        if (dirty > 0) {
            Disk.File file = segment.file();
            file.write(ByteBuffer.wrap(new byte[] {-1}), from);
            for (int at = from + 1; at < segmentBytes; at += CHUNK_BYTES) {
                file.write(ByteBuffer.allocate(Math.min(CHUNK_BYTES, segmentBytes - at)), at);
            }
            file.sync();
            file.write(ByteBuffer.allocate(1), from);
        }
        return dirty;
    }

    @FunctionalInterface
    interface Visitor {
        void onRecord(Header header, long recordEnd, ByteBuffer payload);

        /// See [Journal.ReplayHandler#onCorruptRecord].
        default boolean onCorruptRecord(Header header, long recordEnd, ByteBuffer payload) {
            return false;
        }
    }
}
