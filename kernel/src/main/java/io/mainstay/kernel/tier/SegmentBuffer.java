package io.mainstay.kernel.tier;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.segment.SegmentIndex;
import io.mainstay.kernel.group.segment.SegmentWriter;
import io.mainstay.platform.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Builds a sealed segment in the heap, so that an upload needs no free disk space.
final class SegmentBuffer implements Disk.File {

    private final byte[] content;

    private SegmentBuffer(int bytes) {
        content = new byte[bytes];
    }

    /// @param payloads in address order
    static byte[] encode(List<PayloadStore.Chunk> payloads, PayloadStore source)
            throws IOException {
        SegmentBuffer buffer =
                new SegmentBuffer(
                        payloads.stream()
                                        .mapToInt(
                                                payload ->
                                                        payload.bytes() + SegmentIndex.ENTRY_BYTES)
                                        .sum()
                                + SegmentIndex.FOOTER_BYTES);
        SegmentWriter writer = new SegmentWriter(buffer);
        for (PayloadStore.Chunk payload : payloads) {
            writer.add(payload.address(), source.read(payload.address(), payload.bytes()));
        }
        writer.finish();
        return buffer.content;
    }

    @Override
    public void write(ByteBuffer source, long position) {
        source.get(content, (int) position, source.remaining());
    }

    @Override
    public int read(ByteBuffer target, long position) {
        throw new UnsupportedOperationException("the buffer is write-only");
    }

    @Override
    public long size() {
        return content.length;
    }

    @Override
    public void truncate(long size) {
        throw new UnsupportedOperationException("the size is fixed");
    }

    @Override
    public boolean reserve(long bytes) {
        return false;
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}
}
