package io.mainstay.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/// Explains why a file is not UTF-8.
public final class Utf8Validator {

    private Utf8Validator() {}

    /// Returns an error message that can follow the file's name, or `null` if the bytes are UTF-8.
    public static @Nullable String validate(byte[] bytes) {
        int line = firstInvalidLine(bytes);
        return line == 0
                ? null
                : "is not UTF-8: line %d is in another encoding, such as GBK, Windows-1252 or UTF-16. Convert it, for example with 'iconv -f GBK -t UTF-8'"
                        .formatted(line);
    }

    /// Counts from 1. Returns 0 if the bytes are UTF-8.
    public static int firstInvalidLine(byte[] bytes) {
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        if (!UTF_8.newDecoder().decode(rest, CharBuffer.allocate(bytes.length), true).isError()) {
            return 0;
        }
        int line = 1;
        for (int i = 0; i < rest.position(); i++) {
            line += bytes[i] == '\n' ? 1 : 0;
        }
        return line;
    }
}
