package io.mainstay.kernel.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.flush.FlushConsolidationHandler;

import java.nio.ByteBuffer;

/// Length-prefixed framing for peer connections: a 4-byte length, then that many bytes. An empty
/// frame is a heartbeat request or response.
final class PeerFraming {

    /// The number of frames after which they are flushed, even if the event loop has more work.
    private static final int MAX_FLUSHES = 64;

    private static final int LENGTH_BYTES = 4;
    private static final String DECODER = "frames";

    private PeerFraming() {}

    /// Installs the codecs. An untrusted client may only send a hello, so longer frames are
    /// rejected by their length.
    static void install(ChannelPipeline pipeline) {
        // Frames written in one event loop iteration are encrypted and sent together.
        pipeline.addLast(new FlushConsolidationHandler(MAX_FLUSHES, true))
                .addLast(DECODER, decoder(PeerHello.MAX_BYTES))
                .addLast(new LengthFieldPrepender(LENGTH_BYTES));
    }

    /// Allows longer frames once the remote side is identified.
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

    /// Copies a frame for a receiver that retains it.
    static ByteBuffer copy(ByteBuf frame) {
        ByteBuffer copy = ByteBuffer.allocate(frame.readableBytes());
        frame.readBytes(copy);
        return copy.flip();
    }
}
