package io.mainstay.head.http.topics;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.head.http.router.PayloadText;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// A key, value or header value of a record in JSON: text if it is UTF-8 with few control characters, otherwise base64.
record RecordField(@Nullable String value, String encoding) {
    private static final String TEXT = "text";
    private static final String BASE64 = "base64";

    /// @param truncated whether more bytes follow
    static RecordField of(byte @Nullable [] bytes, boolean truncated) {
        if (bytes == null) {
            return new RecordField(null, TEXT);
        }
        String text = PayloadText.decodeUtf8(ByteBuffer.wrap(bytes), truncated);
        return text == null || isBinary(text)
                ? new RecordField(Base64.getEncoder().encodeToString(bytes), BASE64)
                : new RecordField(text, TEXT);
    }

    /// Zero bytes are valid UTF-8, but JSON takes six bytes for each. With at most one control
    /// character in five, escaping them no more than doubles the size.
    private static boolean isBinary(String text) {
        return 5 * text.chars().filter(c -> c < ' ' && "\t\n\r".indexOf(c) < 0).count()
                > text.length();
    }

    /// Returns `null` if the field is absent or `null`.
    static byte @Nullable [] parse(JsonRequestBody body, String name, String encodingName)
            throws BadRequestException {
        String value = body.string(name);
        String encoding = body.string(encodingName, TEXT);
        if (!encoding.equals(TEXT) && !encoding.equals(BASE64)) {
            throw new BadRequestException(
                    encodingName,
                    encodingName + " has an invalid value: '" + encoding + "'",
                    "text, base64");
        }
        if (value == null) {
            return null;
        }
        if (encoding.equals(TEXT)) {
            if (!StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
                throw new BadRequestException(
                        name, name + " has an unpaired surrogate", "Unicode text, or base64");
            }
            return value.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return Base64.getDecoder().decode(value);
        } catch (IllegalArgumentException invalid) {
            throw new BadRequestException(name, name + " is not valid base64", "");
        }
    }
}
