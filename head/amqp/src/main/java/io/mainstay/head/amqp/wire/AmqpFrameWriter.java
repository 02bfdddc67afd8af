package io.mainstay.head.amqp.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// Encodes frames in call order. Confined to the event loop.
///
/// Small writes are collected in a chunk. A body frame larger than [#MAX_COPY_BYTES] is written
/// without copying, between two slices of the chunk. Nothing is sent before [#flush].
public final class AmqpFrameWriter {

    /// Up to this size, copying a body frame is cheaper than writing it as a separate buffer.
    static final int MAX_COPY_BYTES = 1024;

    private static final int CHUNK_BYTES = 16 << 10;

    /// Larger than any method, which has at most three short strings of 255 bytes.
    private static final int MAX_METHOD_BYTES = 4096;

    private final ChannelHandlerContext context;
    private @Nullable ByteBuf chunk;
    private int frameStart;
    private long frameMax;

    /// @param frameMax the maximum total frame size
    public AmqpFrameWriter(ChannelHandlerContext context, long frameMax) {
        this.context = context;
        this.frameMax = frameMax;
    }

    public void frameMax(long bytes) {
        frameMax = bytes;
    }

    /// Begins a method frame; write the arguments, then call [#end].
    ByteBuf beginMethod(int channel, int id) {
        ByteBuf target = begin(FrameType.METHOD, channel, MAX_METHOD_BYTES);
        return target.writeInt(id);
    }

    private ByteBuf begin(int type, int channel, int max) {
        ByteBuf target = ensureWritable(max + FrameType.FRAMING_BYTES);
        frameStart = target.writerIndex();
        return target.writeByte(type).writeShort(channel).writeInt(0);
    }

    /// Completes the current frame.
    void end() {
        ByteBuf target = ensureWritable(1);
        int payload = target.writerIndex() - frameStart - FrameType.HEADER_BYTES;
        target.setInt(frameStart + 3, payload);
        target.writeByte(FrameType.END);
    }

    /// Writes the header and body frames of a `basic` class content.
    ///
    /// @param properties the property flags and values
    /// @param body not copied if it is large, so it must not change until it is written
    public void writeContent(int channel, ByteBuffer properties, ByteBuffer body) {
        ByteBuf header = begin(FrameType.HEADER, channel, 12 + properties.remaining());
        header.writeShort(60).writeShort(0).writeLong(body.remaining());
        header.writeBytes(properties.duplicate());
        end();
        int max = (int) Math.min(frameMax, Integer.MAX_VALUE) - FrameType.FRAMING_BYTES;
        for (int at = body.position(); at < body.limit(); at += max) {
            writeBodyFrame(channel, body.slice(at, Math.min(max, body.limit() - at)));
        }
    }

    private void writeBodyFrame(int channel, ByteBuffer part) {
        int bytes = part.remaining();
        boolean copied = bytes <= MAX_COPY_BYTES;
        ByteBuf target = ensureWritable(FrameType.FRAMING_BYTES + (copied ? bytes : 0));
        target.writeByte(FrameType.BODY).writeShort(channel).writeInt(bytes);
        if (copied) {
            target.writeBytes(part);
        } else {
            writeChunk(false);

            context.write(Unpooled.wrappedBuffer(part));
        }
        ensureWritable(1).writeByte(FrameType.END);
    }

    public void writeHeartbeat() {
        begin(FrameType.HEARTBEAT, 0, 0);
        end();
    }

    /// Writes bytes without framing.
    public void writeRaw(byte[] bytes) {
        ensureWritable(bytes.length).writeBytes(bytes);
    }

    /// Flushes all buffered output to the socket.
    ///
    /// @param written runs when the write completes or fails; may be `null`
    public void flush(@Nullable Runnable written) {
        ByteBuf last = takeUnwritten();
        if (!last.isReadable() && written == null) {
            last.release();
            return;
        }

        if (written == null) {
            context.writeAndFlush(last);
        } else {
            context.writeAndFlush(last).addListener((ChannelFutureListener) done -> written.run());
        }
    }

    /// While the client does not read, the chunk stays in use. Otherwise each flush of a few bytes
    /// would queue a whole chunk.
    private ByteBuf takeUnwritten() {
        ByteBuf current = chunk;
        if (current == null) {
            return Unpooled.EMPTY_BUFFER;
        }
        if (context.channel().isActive() && !context.channel().isWritable()) {
            return current.readRetainedSlice(current.readableBytes());
        }
        chunk = null;
        return current;
    }

    /// Discards unflushed output.
    public void release() {
        if (chunk != null) {
            chunk.release();
            chunk = null;
        }
    }

    /// Returns a chunk with enough free space. A chunk never grows, because slices of it may be in
    /// flight.
    private ByteBuf ensureWritable(int bytes) {
        ByteBuf current = chunk;
        if (current != null && current.writableBytes() < bytes) {
            writeChunk(true);
            current = null;
        }
        if (current == null) {
            current = context.alloc().ioBuffer(Math.max(CHUNK_BYTES, bytes));
            chunk = current;
        }
        return current;
    }

    private void writeChunk(boolean whole) {
        ByteBuf current = chunk;
        if (current == null) {
            return;
        }

        if (whole) {
            chunk = null;
            context.write(current);
        } else {
            context.write(current.readRetainedSlice(current.readableBytes()));
        }
    }
}
