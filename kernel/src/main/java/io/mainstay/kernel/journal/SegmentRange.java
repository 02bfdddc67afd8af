package io.mainstay.kernel.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

/// Bytes of a segment.
///
/// @param segments those that the journal has, by their sequence
/// @param at in the segment's file
record SegmentRange(Map<Long, Segment> segments, Segment segment, long at, int bytes)
        implements UncheckedRange {

    @Override
    public boolean isInMemory() {
        return segment.file().isInMemory(at, bytes);
    }

    @Override
    public boolean copyTo(ByteBuffer target) {
        try {
            // Its file may have begun another life meanwhile.
            return segment.file().read(target, at) == bytes
                    && segments.containsKey(segment.sequence());
        } catch (IOException reportedByCheckedRead) {
            return false;
        }
    }
}
