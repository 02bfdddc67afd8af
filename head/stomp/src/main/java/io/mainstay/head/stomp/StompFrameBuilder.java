package io.mainstay.head.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// Encodes one frame for a client.
final class StompFrameBuilder {
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private final StompVersion version;
    private final StringBuilder head = new StringBuilder(256);
    private @Nullable ByteBuffer body;

    StompFrameBuilder(String command, StompVersion version) {
        this.version = version;
        head.append(command).append('\n');
    }

    /// Skips a `null` value.
    StompFrameBuilder header(String name, @Nullable Object value) {
        if (value != null) {
            append(name, true);
            head.append(':');
            append(value.toString(), version != StompVersion.V1_0);
            head.append('\n');
        }
        return this;
    }

    /// Line breaks are escaped even in 1.0, and NUL is replaced: a publisher must not be able to forge headers or frames.
    private void append(String text, boolean escapesAll) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\n' -> head.append("\\n");
                case '\r' -> head.append("\\r");
                case ':' -> head.append(escapesAll ? "\\c" : ":");
                case '\\' -> head.append(escapesAll ? "\\\\" : "\\");
                case '\0' -> head.append(REPLACEMENT_CHARACTER);
                default -> head.append(c);
            }
        }
    }

    StompFrameBuilder body(ByteBuffer bytes) {
        body = bytes;
        return header("content-length", bytes.remaining());
    }

    /// Omits `content-length`, by which ActiveMQ's clients recognize text, unless the body has a NUL.
    StompFrameBuilder textBody(ByteBuffer bytes) {
        for (int i = bytes.position(); i < bytes.limit(); i++) {
            if (bytes.get(i) == 0) {
                return body(bytes);
            }
        }
        body = bytes;
        return this;
    }

    /// The frame ends with a line break, as RabbitMQ's and ActiveMQ's do.
    ByteBuf encode(ByteBufAllocator allocator) {
        byte[] text = head.append('\n').toString().getBytes(UTF_8);
        ByteBuf frame =
                allocator
                        .buffer(text.length + (body == null ? 0 : body.remaining()) + 2)
                        .writeBytes(text);
        if (body != null) {
            frame.writeBytes(body);
        }
        return frame.writeByte(0).writeByte('\n');
    }
}
