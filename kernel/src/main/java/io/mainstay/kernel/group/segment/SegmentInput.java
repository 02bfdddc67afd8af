package io.mainstay.kernel.group.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Positional reads of a sealed segment's bytes.
public interface SegmentInput {
    /// Reads until `target` is full or the segment ends; returns the bytes read.
    int read(ByteBuffer target, long position) throws IOException;
}
