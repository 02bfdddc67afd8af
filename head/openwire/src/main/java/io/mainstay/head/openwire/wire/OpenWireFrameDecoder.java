package io.mainstay.head.openwire.wire;

import io.mainstay.head.openwire.wire.OpenWireRequest.ConnectionInfo;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;

import java.util.List;

/// Cuts the input into frames, each with a four-byte length, and parses them.
///
/// A message that is too large is skipped as it arrives, and gets an error response. Closing the
/// socket instead would make a `failover:` client resend it forever.
public final class OpenWireFrameDecoder extends ByteToMessageDecoder {

    /// The limit of the frames up to the one with the credentials. A client that
    /// reconnects sends further ones without waiting; the server's login guard bounds those.
    private static final int MAX_LOGIN_FRAME_BYTES = 16 << 10;

    /// The room for the fields and properties of a message.
    private static final int OVERHEAD_BYTES = 256 << 10;

    private final int messageMaxBytes;
    private boolean hasSeenLogin;
    private long bytesToSkip;

    public OpenWireFrameDecoder(int messageMaxBytes) {
        this.messageMaxBytes = messageMaxBytes;
    }

    public int bufferedBytes() {
        return actualReadableBytes();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (bytesToSkip > 0) {
            int skipped = (int) Math.min(bytesToSkip, in.readableBytes());
            in.skipBytes(skipped);
            bytesToSkip -= skipped;
        } else if (in.isReadable(Integer.BYTES)) {
            try {
                decodeFrame(in, out);
            } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
                bytesToSkip = Long.MAX_VALUE;
                throw new CorruptedFrameException("Malformed OpenWire frame: " + reason(malformed));
            }
        }
    }

    /// Returns the text for an exception that this package throws for malformed input.
    public static String reason(RuntimeException malformed) {
        return malformed instanceof IndexOutOfBoundsException
                ? "it ends within a field"
                : String.valueOf(malformed.getMessage());
    }

    private void decodeFrame(ByteBuf in, List<Object> out) {
        long size = in.getUnsignedInt(in.readerIndex());
        if (!hasSeenLogin && size > MAX_LOGIN_FRAME_BYTES) {
            throw new IllegalArgumentException(
                    "%d bytes before the login, allowed: %d"
                            .formatted(size, MAX_LOGIN_FRAME_BYTES));
        }
        boolean oversized = size - OVERHEAD_BYTES > messageMaxBytes;
        int needed = oversized ? OVERHEAD_BYTES : (int) size;
        if (in.readableBytes() - Integer.BYTES < needed) {
            return;
        }

        bytesToSkip = size - needed;
        var parser = new OpenWireRequestParser(in.skipBytes(Integer.BYTES).readSlice(needed), size);
        OpenWireRequest request =
                oversized
                        ? parser.parseOversized(
                                "Frame of %d bytes exceeds amqp.message-max-bytes (%d)"
                                        .formatted(size, messageMaxBytes))
                        : parser.parse();
        hasSeenLogin |= request.command() instanceof ConnectionInfo;
        out.add(request);
    }
}
