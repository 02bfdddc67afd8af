package io.mainstay.head.zookeeper.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// Splits a client's bytes into frames: length (4), record. The first four bytes of a connection
/// may instead be a four-letter command from an admin tool.
///
/// Emits a [ByteBuf] per frame, which the receiver must release, or a [FourLetterWord], or an
/// [OversizedRequest].
public final class ZooKeeperFrameDecoder extends ByteToMessageDecoder {

    /// A larger declared length closes the connection instead of being skipped.
    private static final int MAX_SKIPPED_BYTES = 256 << 20;

    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private final int maxFrameBytes;
    private boolean isFirstFrame = true;
    private long bytesToSkip;

    /// A four-letter command sent instead of the first frame.
    public record FourLetterWord(String word) {}

    /// A request above the size limit. Its body has been or will be skipped.
    public record OversizedRequest(int xid, int type, int bytes) {}

    /// @param maxFrameBytes the max size of a frame
    public ZooKeeperFrameDecoder(int maxFrameBytes) {
        this.maxFrameBytes = maxFrameBytes;
    }

    /// The bytes of an incomplete frame.
    public int bufferedBytes() {
        return actualReadableBytes();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (bytesToSkip > 0) {
            int skipped = (int) Math.min(bytesToSkip, in.readableBytes());
            in.skipBytes(skipped);
            bytesToSkip -= skipped;
            return;
        }
        if (in.readableBytes() < Integer.BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (isFirstFrame && isFourLetterWord(length)) {
            out.add(
                    new FourLetterWord(
                            in.readCharSequence(4, StandardCharsets.US_ASCII).toString()));
            in.skipBytes(in.readableBytes());
            return;
        }
        if (length < 0 || length > MAX_SKIPPED_BYTES || isFirstFrame && length > maxFrameBytes) {
            in.skipBytes(in.readableBytes());
            context.close();
        } else if (length > maxFrameBytes) {
            if (in.readableBytes() >= Integer.BYTES + HEADER_BYTES) {
                in.skipBytes(Integer.BYTES);
                out.add(new OversizedRequest(in.readInt(), in.readInt(), length));
                bytesToSkip = length - HEADER_BYTES;
            }
        } else if (in.readableBytes() >= Integer.BYTES + length) {
            isFirstFrame = false;
            in.skipBytes(Integer.BYTES);
            out.add(in.readRetainedSlice(length));
        }
    }

    private static boolean isFourLetterWord(int bytes) {
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
            int letter = bytes >>> shift & 0xff;
            if (letter < 'a' || letter > 'z') {
                return false;
            }
        }
        return true;
    }
}
