package io.mainstay.kernel.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// One call, or its answer.
///
/// ```
///  0    8            9
///  +----+------------+------+
///  | id | kind / how | body |
///  +----+------------+------+
/// ```
/// @param id the asker's; sent back in the answer
/// @param code the number of a [CallKind] in a call, [#RESPONSE] or [#REJECTION] in what comes
///     back: the body of a refusal is a sentence
record CallFrame(long id, byte code, ByteBuffer body) {

    static final byte RESPONSE = 0;
    static final byte REJECTION = 1;
    static final int HEADER_BYTES = 9;

    private static final int MAX_REASON_CHARS = 1_000;

    /// @throws java.nio.BufferUnderflowException if it is cut short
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
