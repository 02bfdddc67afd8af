package io.mainstay.head.amqp.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import java.util.List;

/// Bytes to frames. Tells a [Listener], on the event loop, and hands nothing to later handlers.
///
/// Buffers at most one frame: a declared length beyond the limit is refused before its bytes come,
/// and bytes are held only as they come. After the first error nothing more is read.
public final class AmqpFrameDecoder extends ByteToMessageDecoder {

    /// Who hears of frames.
    public interface Listener {
        /// The connection begins with these bytes: four at least, eight if the first four are `AMQP`.
        ///
        /// @return whether frames may follow
        boolean onProtocolHeader(ByteBuf header);

        /// @param payload valid until return; retain what shall live longer
        void onFrame(int type, int channel, ByteBuf payload);

        /// The bytes are no frame; none follows.
        void onFrameError(AmqpException error);

        /// Bytes came in.
        void onBytesRead(int bytes);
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

    /// @param frameMax whole bytes of a frame until [#frameMax(long)] says otherwise
    public AmqpFrameDecoder(Listener listener, long frameMax) {
        this.listener = listener;
        this.frameMax = frameMax;
    }

    public void frameMax(long bytes) {
        frameMax = bytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (message instanceof ByteBuf bytes) {
            listener.onBytesRead(bytes.readableBytes());
        }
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
}
