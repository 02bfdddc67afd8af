package io.mainstay.kernel.journal;

import io.mainstay.kernel.journal.RecordFormat.Header;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;

/// The records that a start finds above the highest sync mark. They are written once more before anything follows them.
///
/// After a failed sync Linux takes the pages for clean that it could not write. Whoever reads them gets what was written, from memory, and the next sync has
/// nothing to do and succeeds, until the machine starts anew: then the disk has something else there, below records that were confirmed since. What
/// is written again is written to the disk again.
final class UnsyncedTailRewriter {

    private static final int CHUNK_BYTES = 1 << 20;

    private final NavigableMap<Long, Segment> segments;
    private final int segmentBytes;
    private final long end;

    /// @param end the position behind the last intact record
    UnsyncedTailRewriter(NavigableMap<Long, Segment> segments, int segmentBytes, long end) {
        this.segments = segments;
        this.segmentBytes = segmentBytes;
        this.end = end;
    }

    /// Each record is checked again on its way: a page that was shown from memory a moment ago may come from the disk now.
    ///
    /// @param durableBelow what the highest sync mark says; -1 if there is none
    /// @throws IOException if a record is not what it was; nothing is lost by another start
    void rewrite(long durableBelow) throws IOException {
        long from = Math.max(durableBelow, segments.firstKey() * segmentBytes);
        for (Segment segment : segments.tailMap(from / segmentBytes, true).values()) {
            long base = segment.sequence() * segmentBytes;
            int first = (int) Math.max(Segment.FILE_HEADER_BYTES, from - base);
            RewriteVisitor rewriter = new RewriteVisitor(segment, first);
            int endPosition = new SegmentScan(segment, segmentBytes).scanRecords(first, rewriter);
            rewriter.write();
            if (!rewriter.reachedSegmentEnd && base + endPosition != end) {
                throw new IOException(
                        "The journal's last records changed during recovery (position "
                                + (base + endPosition)
                                + "): the disk content differs from the page cache. Start the node again");
            }
        }
    }

    private final class RewriteVisitor implements SegmentScan.Visitor {
        private final Segment segment;
        private ByteBuffer bytes = ByteBuffer.allocate(Math.min(CHUNK_BYTES, segmentBytes));
        private int writtenTo;
        private boolean reachedSegmentEnd;

        RewriteVisitor(Segment segment, int from) {
            this.segment = segment;
            this.writtenTo = from;
        }

        @Override
        public boolean onRecord(Header header, int endInSegment, ByteBuffer payload) {
            int length = RecordFormat.recordBytes(header.payloadBytes());
            if (bytes.remaining() < length) {
                write();
                if (bytes.capacity() < length) {
                    bytes = ByteBuffer.allocate(length);
                }
            }
            int endPosition = bytes.position() + length;
            RecordFormat.putHeader(bytes, segment.salt(), endInSegment - length, header);
            bytes.put(payload.duplicate());
            while (bytes.position() < endPosition) {
                bytes.put((byte) 0);
            }
            reachedSegmentEnd = header.type() == RecordType.SEGMENT_END;
            return !reachedSegmentEnd;
        }

        void write() {
            try {
                int length = bytes.flip().remaining();
                segment.file().write(bytes, writtenTo);
                writtenTo += length;
                bytes.clear();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
