package io.mainstay.head.kafka;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.stream.ChunkedInput;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;

/// An answer with records that goes out as the client takes it, through buffers that are used again and again: one of the answer's size would be new memory each time, and
/// a client that reads slowly would hold it. Its parts must stay as they are until it has left. Event loop only.
final class LargeAnswer implements ChunkedInput<ByteBuf> {

    static final int CHUNK_BYTES = 128 << 10;

    private final ArrayDeque<ByteBuffer> parts;
    private final int bytes;
    private int sent;

    /// @param bytes of all parts
    LargeAnswer(Collection<ByteBuffer> parts, int bytes) {
        this.parts = new ArrayDeque<>(parts);
        this.parts.removeIf(part -> !part.hasRemaining());
        this.bytes = bytes;
    }

    /// All of it, in a buffer that has nothing to do with its parts.
    ByteBuf copy(ByteBufAllocator allocator) {
        return copy(allocator, bytes);
    }

    @Override
    public ByteBuf readChunk(ByteBufAllocator allocator) {
        if (goesAsItIs(parts.getFirst())) {
            sent += parts.getFirst().remaining();
            return Unpooled.wrappedBuffer(parts.removeFirst());
        }
        int size = 0;
        for (ByteBuffer part : parts) {
            if (size >= CHUNK_BYTES || goesAsItIs(part)) {
                break;
            }
            size += part.remaining();
        }
        return copy(allocator, Math.min(CHUNK_BYTES, size));
    }

    /// The socket can take it from where it lies, and it is worth a call of its own.
    private static boolean goesAsItIs(ByteBuffer part) {
        return part.isDirect() && part.remaining() >= CHUNK_BYTES / 2;
    }

    private ByteBuf copy(ByteBufAllocator allocator, int size) {
        ByteBuf chunk = allocator.directBuffer(size, size);
        ByteBuffer target = chunk.nioBuffer(0, size);
        while (target.hasRemaining()) {
            ByteBuffer part = parts.getFirst();
            int count = Math.min(part.remaining(), target.remaining());
            target.put(target.position(), part, part.position(), count);
            target.position(target.position() + count);
            part.position(part.position() + count);
            if (!part.hasRemaining()) {
                parts.removeFirst();
            }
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
