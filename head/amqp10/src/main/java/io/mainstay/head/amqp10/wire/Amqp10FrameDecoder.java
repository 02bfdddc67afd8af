package io.mainstay.head.amqp10.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import java.nio.ByteBuffer;
import java.util.List;

/// Splits a client's input into [Amqp10Frame]s, and drops heartbeats. A frame above the size limit is rejected before its bytes arrive.
public final class Amqp10FrameDecoder extends ByteToMessageDecoder {

    /// The max frame size until the connection is open, as in RabbitMQ.
    private static final int INITIAL_MAX_BYTES = 8192;

    private static final int AMQP = 0x414d5150;

    private int maxBytes = INITIAL_MAX_BYTES;
    private boolean broken;

    public void onOpened() {
        maxBytes = Amqp10Frame.MAX_BYTES;
    }

    public int bufferedBytes() {
        return actualReadableBytes();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
        }
        if (in.readableBytes() < Amqp10Frame.HEADER_BYTES) {
            return;
        }
        int start = in.readerIndex();
        long size = in.getUnsignedInt(start);
        int bodyPosition = 4 * in.getUnsignedByte(start + 4);
        int type = in.getUnsignedByte(start + 5);
        if (size == AMQP) {
            out.add(new Amqp10Frame.ProtocolHeader(in.readLong()));
        } else if (size > maxBytes) {
            out.add(
                    reject(
                            in,
                            "Frame of %d bytes exceeds the max frame size of %d"
                                    .formatted(size, maxBytes)));
        } else if (bodyPosition < Amqp10Frame.HEADER_BYTES || bodyPosition > size || type > 1) {
            out.add(
                    reject(
                            in,
                            "Invalid frame header: size %d, body at %d, type %d"
                                    .formatted(size, bodyPosition, type)));
        } else if (in.readableBytes() >= size) {
            int channel = in.getUnsignedShort(start + 6);
            byte[] body = new byte[(int) size - bodyPosition];
            in.skipBytes(bodyPosition).readBytes(body);
            if (body.length > 0) {
                out.add(new Amqp10Frame.Body(type == 1, channel, ByteBuffer.wrap(body)));
            }
        }
    }

    private Amqp10Frame reject(ByteBuf in, String reason) {
        broken = true;
        in.skipBytes(in.readableBytes());
        return new Amqp10Frame.Malformed(reason);
    }
}
