package io.mainstay.head.gateway;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// Collects the chunks of a body into one array, up to a size limit.
final class BodyAggregator {

    private final long maxBytes;
    private final @Nullable BodyMemory memory;
    private byte[] bytes = new byte[1 << 10];
    private int length;
    private boolean tooLong;
    private boolean shortOfMemory;

    BodyAggregator(long maxBytes) {
        this(maxBytes, null);
    }

    /// @param memory released by [#close]
    BodyAggregator(long maxBytes, @Nullable BodyMemory memory) {
        this.maxBytes = maxBytes;
        this.memory = memory;
    }

    /// Reserves memory for a body of this size, or else drops the body.
    boolean reserve(long bodyBytes) {
        if (tooLong) {
            return false;
        }
        shortOfMemory = bodyBytes <= maxBytes && memory != null && !memory.tryGrowTo(bodyBytes);
        if (shortOfMemory || bodyBytes > maxBytes) {
            close();
        }
        return !tooLong;
    }

    /// Copies the chunk. The caller keeps ownership of it.
    void add(ByteBuf chunk) {
        int added = chunk.readableBytes();
        if (!reserve(length + (long) added)) {
            return;
        }
        if (bytes.length - length < added) {
            bytes = Arrays.copyOf(bytes, Math.max(length + added, bytes.length * 2));
        }
        chunk.getBytes(chunk.readerIndex(), bytes, length, added);
        length += added;
    }

    /// Whether the body was dropped for lack of memory.
    boolean isShortOfMemory() {
        return shortOfMemory;
    }

    /// Drops the body.
    void close() {
        tooLong = true;
        bytes = new byte[0];
        length = 0;
        if (memory != null) {
            memory.close();
        }
    }

    /// Whether the body was dropped.
    boolean isTooLong() {
        return tooLong;
    }

    byte[] bytes() {
        return Arrays.copyOf(bytes, length);
    }
}
