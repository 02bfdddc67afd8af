package io.mainstay.kernel.journal;

import io.mainstay.kernel.journal.RecordFormat.Header;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;

/// Rewrites the records that startup finds above the highest sync mark, before anything is appended
/// after them. A *sync mark* is a journal record that says up to which position the journal was
/// synced.
///
/// After a failed sync, Linux marks the unwritten pages as clean. Reads return the data from the
/// page cache, and the next sync succeeds without writing it. After a reboot the disk then has
/// different data there, below records that have since been acknowledged. Rewriting the records
/// marks their pages dirty again.
final class UnsyncedTailRewriter {

    private static final int CHUNK_BYTES = 1 << 20;

    private final NavigableMap<Long, Segment> segments;
    private final int segmentBytes;
    private final long end;

    /// @param end the end position of the last intact record
    UnsyncedTailRewriter(NavigableMap<Long, Segment> segments, int segmentBytes, long end) {
        this.segments = segments;
        this.segmentBytes = segmentBytes;
        this.end = end;
    }

    /// Verifies each record again while rewriting it: a page that was just served from the cache
    /// may now come from the disk.
    ///
    /// @param durableBelow the position in the highest sync mark; -1 if there is none
    /// @throws IOException if a record has changed; restarting again loses nothing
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
