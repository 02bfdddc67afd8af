package io.mainstay.head.amqp.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import java.util.List;

/// Decodes bytes into frames and reports them to a [Listener] on the event loop. Nothing is passed
/// to later pipeline handlers.
///
/// At most one frame is buffered. A declared length above the limit is rejected before the payload
/// arrives, and memory is used only for bytes actually received. All input after the first error is
/// discarded.
public final class AmqpFrameDecoder extends ByteToMessageDecoder {

    /// Receives decoded frames.
    public interface Listener {
        /// Receives the first bytes of the connection: eight if they start with `AMQP`, otherwise
        /// four.
        ///
        /// @return whether frames may follow
        boolean onProtocolHeader(ByteBuf header);

        /// @param payload valid only during the call; retain any part that is needed longer
        void onFrame(int type, int channel, ByteBuf payload);

        /// Reports a malformed frame. No more frames follow.
        void onFrameError(AmqpException error);

        /// Reports that input has arrived, before its frames.
        void onRead();
    }

    private static final int PROTOCOL_HEADER_BYTES = 8;
    private static final int AMQP = 0x414d5150;

    private enum Phase {
        PROTOCOL_HEADER,
        FRAMES,
        BROKEN
    }

    private final Listener listener;
    private Phase phase = Phase.PROTOCOL_HEADER;
    private long frameMax;

    /// @param frameMax the maximum total frame size, until [#frameMax(long)] changes it
    public AmqpFrameDecoder(Listener listener, long frameMax) {
        this.listener = listener;
        this.frameMax = frameMax;
    }

    public void frameMax(long bytes) {
        frameMax = bytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        listener.onRead();
        super.channelRead(context, message);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        switch (phase) {
            case PROTOCOL_HEADER -> decodeProtocolHeader(in);
            case FRAMES -> decodeFrame(in);
            case BROKEN -> in.skipBytes(in.readableBytes());
        }
    }

    private void decodeProtocolHeader(ByteBuf in) {
        if (in.readableBytes() < 4) {
            return;
        }
        boolean amqp = in.getInt(in.readerIndex()) == AMQP;
        if (amqp && in.readableBytes() < PROTOCOL_HEADER_BYTES) {
            return;
        }
        ByteBuf header = in.readSlice(amqp ? PROTOCOL_HEADER_BYTES : 4);
        phase = listener.onProtocolHeader(header) ? Phase.FRAMES : Phase.BROKEN;
    }

    private void decodeFrame(ByteBuf in) {
        if (in.readableBytes() < FrameType.HEADER_BYTES) {
            return;
        }
        int at = in.readerIndex();
        int type = in.getUnsignedByte(at);
        int channel = in.getUnsignedShort(at + 1);
        long bytes = in.getUnsignedInt(at + 3);
        if (!FrameType.isKnown(type)) {
            fail("type %s, channel %s: unknown frame type".formatted(type, channel));
            return;
        }
        if (bytes > frameMax - FrameType.FRAMING_BYTES) {
            fail(
                    "type %s, channel %s: frame too large: %s bytes of payload, allowed: %s"
                            .formatted(type, channel, bytes, frameMax - FrameType.FRAMING_BYTES));
            return;
        }
        int frameBytes = (int) bytes + FrameType.FRAMING_BYTES;
        if (in.readableBytes() < frameBytes) {
            return;
        }
        int end = in.getUnsignedByte(at + frameBytes - 1);
        if (end != FrameType.END) {
            fail(
                    "type %s, channel %s: invalid frame end marker 0x%02x, expected 0xce"
                            .formatted(type, channel, end));
            return;
        }
        in.skipBytes(FrameType.HEADER_BYTES);
        ByteBuf payload = in.readSlice((int) bytes);
        in.skipBytes(1);
        listener.onFrame(type, channel, payload);
    }

    private void fail(String message) {
        phase = Phase.BROKEN;
        listener.onFrameError(new AmqpException(ReplyCode.FRAME_ERROR, message));
    }

    public int bufferedBytes() {
        return actualReadableBytes();
    }
}
