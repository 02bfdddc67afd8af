package io.mainstay.head.kafka;

import io.mainstay.log.api.StoredRecords.Piece;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.stream.ChunkedInput;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;

/// An answer with records that goes out as the client takes it, through buffers that are used again and again: one of the answer's size would be new memory each time, and
/// a client that reads slowly would hold it. Event loop only.
final class ChunkedFetchResponse implements ChunkedInput<ByteBuf> {

    /// Of what goes to the socket at once, unless it is a single piece: it stays in the processor's cache until then.
    static final int CHUNK_BYTES = 128 << 10;

    private final ArrayDeque<Piece> parts;
    private final int bytes;
    private int sent;

    /// @param bytes of all parts
    ChunkedFetchResponse(Collection<Piece> parts, int bytes) {
        this.parts = new ArrayDeque<>(parts);
        this.bytes = bytes;
    }

    /// As much as goes at once, in a buffer that has nothing to do with its parts.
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
