package io.mainstay.head.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

/// Follows the frame boundaries in a client's bytes, to tell when the decoder holds incomplete input.
///
/// ```
/// preface (24) | length (3) type (1) flags (1) stream (4) payload | ...
/// ```
final class Http2FrameScanner {
    private static final int PREFACE_BYTES = 24;
    private static final int HEADER_BYTES = 9;

    private int bytesToSkip = PREFACE_BYTES;
    private int headerPosition;
    private int length;
    private int type;
    private boolean isInHeaderBlock;

    /// Scans the readable bytes without consuming them.
    void scan(ByteBuf bytes) {
        int position = bytes.readerIndex();
        while (position < bytes.writerIndex()) {
            if (bytesToSkip > 0) {
                int skipped = Math.min(bytesToSkip, bytes.writerIndex() - position);
                bytesToSkip -= skipped;
                position += skipped;
            } else {
                onHeaderByte(bytes.getUnsignedByte(position++));
            }
        }
    }

    private void onHeaderByte(int value) {
        switch (headerPosition++) {
            case 0, 1, 2 -> length = length << 8 | value;
            case 3 -> type = value;
            case 4 ->
                    isInHeaderBlock =
                            (value & Http2Flags.END_HEADERS) == 0
                                    && (type == Http2FrameTypes.HEADERS
                                            || type == Http2FrameTypes.PUSH_PROMISE
                                            || type == Http2FrameTypes.CONTINUATION);
            case HEADER_BYTES - 1 -> {
                bytesToSkip = length;
                length = 0;
                headerPosition = 0;
            }
            default -> {}
        }
    }

    /// Returns whether the bytes so far end inside a frame or a header block.
    boolean isIncomplete() {
        return bytesToSkip > 0 || headerPosition > 0 || isInHeaderBlock;
    }
}
