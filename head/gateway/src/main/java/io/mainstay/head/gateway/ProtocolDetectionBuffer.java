package io.mainstay.head.gateway;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/// What a connection begins with, until it is enough to tell its protocol: a network may cut anywhere.
final class ProtocolDetectionBuffer {

    private @Nullable ByteBuf buffered;

    /// @param in this object's from now on
    /// @return all that has come, the caller's to release; `null`: it is not enough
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
