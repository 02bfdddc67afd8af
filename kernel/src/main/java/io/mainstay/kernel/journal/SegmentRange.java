package io.mainstay.kernel.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/// A range of bytes in a segment.
///
/// @param segments the journal's live segments, by sequence number
/// @param at the position in the segment file
record SegmentRange(Map<Long, Segment> segments, Segment segment, long at, int bytes)
        implements UncheckedRange {

    @Override
    public boolean isInMemory() {
        return segment.file().isInMemory(at, bytes);
    }

    @Override
    public boolean copyTo(ByteBuffer target) {
        try {
            // The file may have been recycled during the read.
            return segment.file().read(target, at) == bytes
                    && segments.containsKey(segment.sequence());
        } catch (IOException reportedByCheckedRead) {
            return false;
        }
    }
}
