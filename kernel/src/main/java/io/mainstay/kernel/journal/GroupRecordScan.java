package io.mainstay.kernel.journal;

import io.mainstay.kernel.journal.RecordFormat.Header;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/// Reads the records of selected raft groups from one segment, up to a synced position, while
/// appends continue. Single use.
final class GroupRecordScan {

    private final Segment segment;
    private final int segmentBytes;
    private final Predicate<Header> filter;
    private final long to;
    private boolean reachedSegmentEnd;

    /// @param filter selects among the records that belong to raft groups
    GroupRecordScan(Segment segment, int segmentBytes, Predicate<Header> filter, long to) {
        this.segment = segment;
        this.segmentBytes = segmentBytes;
        this.filter = filter;
        this.to = to;
    }

    private boolean matches(Header header) {
        return isGroupRecord(header.type()) && filter.test(header);
    }

    /// Returns the position of the first durable record that is unreadable, or -1 if there is none.
    long run(Journal.ReplayHandler replay) throws IOException {
        long base = segment.sequence() * segmentBytes;
        if (base + Segment.FILE_HEADER_BYTES >= to) {
            return -1;
        }
        int scanEnd =
                new SegmentScan(segment, segmentBytes)
                        .scanRecords(
                                Segment.FILE_HEADER_BYTES,
                                new SegmentScan.Visitor() {
                                    @Override
                                    public boolean onRecord(
                                            Header header, int endInSegment, ByteBuffer payload) {
                                        if (matches(header)) {
                                            replay.onRecord(
                                                    header.type(),
                                                    header.group(),
                                                    header.baseOffset(),
                                                    header.lastOffset(),
                                                    header.epoch(),
                                                    base + endInSegment,
                                                    payload);
                                        }
                                        reachedSegmentEnd = header.type() == RecordType.SEGMENT_END;
                                        return !reachedSegmentEnd && base + endInSegment < to;
                                    }

                                    /// Corruption in another group's record does not affect this
                                    /// scan.
                                    @Override
                                    public boolean onCorruptRecord(
                                            Header header, int endInSegment, ByteBuffer payload) {
                                        return isGroupRecord(header.type())
                                                && base + endInSegment <= to
                                                && (!matches(header)
                                                        || skipCorrupt(
                                                                replay,
                                                                header,
                                                                base + endInSegment,
                                                                payload));
                                    }
                                });
        return reachedSegmentEnd || base + scanEnd >= to ? -1 : base + scanEnd;
    }

    static boolean skipCorrupt(
            Journal.ReplayHandler replay, Header header, long recordEnd, ByteBuffer payload) {
        return isGroupRecord(header.type())
                && replay.onCorruptRecord(
                        header.type(),
                        header.group(),
                        header.baseOffset(),
                        header.lastOffset(),
                        header.epoch(),
                        recordEnd,
                        payload);
    }

    static boolean isGroupRecord(RecordType type) {
        return switch (type) {
            case BATCH, TRUNCATE, START_AT, RESET_TO_SNAPSHOT, ELECTION_STATE, BODIES -> true;
            case SYNC_MARK, CLEAN_STOP, SEGMENT_END -> false;
        };
    }
}
