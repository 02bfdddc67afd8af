package io.mainstay.head.kafka;

import io.mainstay.topics.api.StoredRecords.Piece;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.stream.ChunkedInput;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;

/// Streams a response with records through pooled buffers, as fast as the client reads it. One
/// buffer for the whole response would be a new allocation each time, and a slow client would hold
/// on to it. Confined to the event loop.
final class ChunkedFetchResponse implements ChunkedInput<ByteBuf> {

    /// Limit of one socket write, unless a single piece is larger. A chunk of this size stays in
    /// the CPU cache until it is written.
    static final int CHUNK_BYTES = 128 << 10;

    private final ArrayDeque<Piece> parts;
    private final int bytes;
    private int sent;

    /// @param bytes the total size of all parts
    ChunkedFetchResponse(Collection<Piece> parts, int bytes) {
        this.parts = new ArrayDeque<>(parts);
        this.bytes = bytes;
    }

    /// Copies the next chunk into a buffer that shares no memory with the parts.
    @Override
    public ByteBuf readChunk(ByteBufAllocator allocator) {
        int size = 0;
        int count = 0;
        for (Piece part : parts) {
            if (size > 0 && size + part.bytes() > CHUNK_BYTES) {
                break;
            }
            size += part.bytes();
            count++;
        }
        ByteBuf chunk = allocator.directBuffer(size, size);
        ByteBuffer target = chunk.nioBuffer(0, size);
        try {
            for (; count > 0; count--) {
                parts.removeFirst().copyTo(target);
            }
        } catch (RuntimeException e) {
            chunk.release();
            throw e;
        }
        sent += size;
        return chunk.writerIndex(size);
    }

    @Override
    @Deprecated
    public @Nullable ByteBuf readChunk(ChannelHandlerContext context) {
        return readChunk(context.alloc());
    }

    @Override
    public boolean isEndOfInput() {
        return sent == bytes;
    }

    @Override
    public void close() {
        parts.clear();
    }

    @Override
    public long length() {
        return bytes;
    }

    @Override
    public long progress() {
        return sent;
    }
}
