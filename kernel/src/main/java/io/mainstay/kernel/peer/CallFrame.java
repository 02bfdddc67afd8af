package io.mainstay.kernel.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The frame of one call request or response.
///
/// ```
///  0    8      9
///  +----+------+------+
///  | id | code | body |
///  +----+------+------+
/// ```
/// @param id chosen by the caller and echoed in the response
/// @param code the [CallKind] number in a request; [#RESPONSE] or [#REJECTION] in a response. The
///     body of a rejection is an error message
record CallFrame(long id, byte code, ByteBuffer body) {

    static final byte RESPONSE = 0;
    static final byte REJECTION = 1;
    static final int HEADER_BYTES = 9;

    private static final int MAX_REASON_CHARS = 1_000;

    /// @throws java.nio.BufferUnderflowException if the frame is truncated
    static CallFrame decode(ByteBuffer frame) {
        return new CallFrame(frame.getLong(), frame.get(), frame.slice());
    }

    static CallFrame rejection(long id, String reason) {
        String truncated = reason.substring(0, Math.min(MAX_REASON_CHARS, reason.length()));
        return new CallFrame(id, REJECTION, StandardCharsets.UTF_8.encode(truncated));
    }

    String rejectionReason() {
        return StandardCharsets.UTF_8.decode(body).toString();
    }

    ByteBuf encode() {
        return Unpooled.wrappedBuffer(
                Unpooled.buffer(HEADER_BYTES, HEADER_BYTES).writeLong(id).writeByte(code),
                Unpooled.wrappedBuffer(body));
    }
}
