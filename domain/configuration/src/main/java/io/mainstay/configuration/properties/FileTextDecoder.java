package io.mainstay.configuration.properties;

import io.mainstay.platform.TextDecoder;
import io.mainstay.platform.TextDecoder.InvalidTextException;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Decodes a file of properties or YAML with [TextDecoder], and normalizes its line endings.
public final class FileTextDecoder {

    private FileTextDecoder() {}

    public static String decode(byte[] bytes) throws PropertyFileException {
        return decode(bytes, StandardCharsets.UTF_8);
    }

    /// @throws PropertyFileException with the line of the first invalid byte
    public static String decode(byte[] bytes, Charset declared) throws PropertyFileException {
        try {
            return TextDecoder.decode(bytes, declared).replace("\r\n", "\n").replace('\r', '\n');
        } catch (InvalidTextException invalid) {
            throw new PropertyFileException(invalid.line(), String.valueOf(invalid.getMessage()));
        }
    }
}
