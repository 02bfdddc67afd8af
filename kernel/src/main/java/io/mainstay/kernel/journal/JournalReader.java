package io.mainstay.kernel.journal;

import io.mainstay.kernel.journal.RecordFormat.Header;
import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/// Reads records from the segments of an open journal, while appends continue. The caller checks
/// that a position has been written. Any thread.
final class JournalReader {

    private final Disk disk;
    private final int segmentBytes;
    private final ConcurrentSkipListMap<Long, Segment> segments;

    /// @param segments the journal's segments by sequence number; never modified here
    JournalReader(Disk disk, int segmentBytes, ConcurrentSkipListMap<Long, Segment> segments) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.segments = segments;
    }

    /// Replays the records that match `filter`, from the segment of `from` up to position `to`.
    void scan(long from, long to, Predicate<Header> filter, Journal.ReplayHandler replay)
            throws IOException {
        for (Segment segment :
                segments.tailMap(from / segmentBytes, true)
                        .headMap(to / segmentBytes, true)
                        .values()) {
            GroupRecordScan scan = new GroupRecordScan(segment, segmentBytes, filter, to);
            long endPosition = scan.run(replay);
            if (endPosition >= 0) {
                throw JournalFiles.corruptSegment(
                        disk, segment.name(), (int) (endPosition % segmentBytes), endPosition, to);
            }
        }
    }

    /// See [Journal#read].
    void read(long recordEnd, ByteBuffer target) throws IOException {
        int bytes = target.remaining();
        int recordBytes = RecordFormat.recordBytes(bytes);
        long start = recordEnd - recordBytes;
        Segment segment = segments.get(start / segmentBytes);
        if (segment == null) {
            throw new Journal.CorruptJournalException(
                    "Journal position " + start + " is in a segment that no longer exists");
        }
        ByteBuffer headerBytes = ByteBuffer.allocate(RecordFormat.HEADER_BYTES);
        int at = (int) (start % segmentBytes);
        segment.file().read(headerBytes, at);
        Header header =
                RecordFormat.readHeader(headerBytes.flip(), segment.salt(), segment.sequence(), at);
        int payloadAt = target.position();
        if (header != null && header.payloadBytes() == bytes) {
            segment.file().read(target, at + RecordFormat.HEADER_BYTES);
            ByteBuffer payload = target.slice(payloadAt, bytes);
            if (!target.hasRemaining() && RecordFormat.payloadCrc(payload) == header.payloadCrc()) {
                return;
            }
        }
        throw new Journal.CorruptJournalException(
                "Journal segment "
                        + disk.describe(segment.name())
                        + " is corrupt at bytes "
                        + at
                        + " to "
                        + (at + recordBytes)
                        + " (position "
                        + start
                        + "): the data differs from what was written");
    }

    /// See [Journal#payloadRange].
    @Nullable UncheckedRange payloadRange(long recordEnd, int payloadBytes, int from, int bytes) {
        long start = recordEnd - RecordFormat.recordBytes(payloadBytes);
        Segment segment = segments.get(start / segmentBytes);
        long at = start % segmentBytes + RecordFormat.HEADER_BYTES + from;
        return segment == null ? null : new SegmentRange(segments, segment, at, bytes);
    }
}
