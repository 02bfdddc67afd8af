package io.mainstay.kernel.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.flush.FlushConsolidationHandler;

import java.nio.ByteBuffer;

/// Frames in a stream of bytes: a length (4 bytes) and so many bytes. A frame without bytes asks for a sign of life, or is one.
final class PeerFraming {

    /// After so many frames they are sent, whatever the event loop has still to do.
    private static final int MAX_FLUSHES = 64;

    private static final int LENGTH_BYTES = 4;
    private static final String DECODER = "frames";

    private PeerFraming() {}

    /// A stranger's frame is a hello, and is refused by its length if it cannot be one.
    static void install(ChannelPipeline pipeline) {
        // What is written in one turn of the event loop is encrypted and sent at once.
        pipeline.addLast(new FlushConsolidationHandler(MAX_FLUSHES, true))
                .addLast(DECODER, decoder(PeerHello.MAX_BYTES))
                .addLast(new LengthFieldPrepender(LENGTH_BYTES));
    }

    /// The other side is known: from now on it may send longer frames.
    static void raiseFrameLimit(ChannelPipeline pipeline, int maxBytes) {
        pipeline.replace(DECODER, DECODER, decoder(maxBytes));
    }

    private static LengthFieldBasedFrameDecoder decoder(int maxBytes) {
        return new LengthFieldBasedFrameDecoder(
                maxBytes + LENGTH_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES);
    }

    static void sendHeartbeat(ChannelHandlerContext context) {
        context.writeAndFlush(Unpooled.EMPTY_BUFFER);
    }

    /// A frame for somebody who keeps it.
    static ByteBuffer copy(ByteBuf frame) {
        ByteBuffer copy = ByteBuffer.allocate(frame.readableBytes());
        frame.readBytes(copy);
        return copy.flip();
    }
}
