package io.mainstay.head.gateway;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/// Buffers the first bytes of a connection until there are enough to detect its protocol. The
/// network may split the bytes anywhere.
final class ProtocolDetectionBuffer {

    private @Nullable ByteBuf buffered;

    /// @param in the bytes just read; this buffer takes ownership
    /// @return all bytes received, which the caller must release, or `null` if more are needed
    @Nullable ByteBuf add(ByteBuf in) {
        ByteBuf all = in;
        ByteBuf previous = buffered;
        if (previous != null) {
            all = in.alloc().buffer(previous.readableBytes() + in.readableBytes());
            all.writeBytes(previous).writeBytes(in);
            release();
            in.release();
        }
        if (Http2ClientStream.isPartialPreface(all)) {
            buffered = all;
            return null;
        }
        return all;
    }

    void release() {
        if (buffered != null) {
            buffered.release();
            buffered = null;
        }
    }
}
