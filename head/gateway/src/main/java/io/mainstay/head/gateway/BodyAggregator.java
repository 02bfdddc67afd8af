package io.mainstay.head.gateway;

import io.netty.buffer.ByteBuf;

import java.util.Arrays;

/// Collects the chunks of a body into one array, up to a size limit.
final class BodyAggregator {

    private final long maxBytes;
    private byte[] bytes = new byte[1 << 10];
    private int length;
    private boolean tooLong;

    BodyAggregator(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Copies the chunk. The caller keeps ownership of it.
    void add(ByteBuf chunk) {
        int added = chunk.readableBytes();
        if (tooLong || length + (long) added > maxBytes) {
            tooLong = true;
            bytes = new byte[0];
            length = 0;
            return;
        }
        if (bytes.length - length < added) {
            bytes = Arrays.copyOf(bytes, Math.max(length + added, bytes.length * 2));
        }
        chunk.getBytes(chunk.readerIndex(), bytes, length, added);
        length += added;
    }

    boolean isTooLong() {
        return tooLong;
    }

    byte[] bytes() {
        return Arrays.copyOf(bytes, length);
    }
}
