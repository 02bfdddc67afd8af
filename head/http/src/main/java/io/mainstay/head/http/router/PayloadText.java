package io.mainstay.head.http.router;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// Encodes the payload of a message or record for JSON: as text if it is UTF-8, or as base64.
public final class PayloadText {

    private PayloadText() {}

    /// @param truncated whether more bytes follow; an incomplete last character is then dropped
    public static @Nullable String decodeUtf8(ByteBuffer body, boolean truncated) {
        // Reports invalid UTF-8 instead of replacing it.
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        CharBuffer text = CharBuffer.allocate(body.remaining());
        if (decoder.decode(body, text, !truncated).isError()) {
            return null;
        }
        return text.flip().toString();
    }

    public static String base64(ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
