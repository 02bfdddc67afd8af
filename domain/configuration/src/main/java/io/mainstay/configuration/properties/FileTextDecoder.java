package io.mainstay.configuration.properties;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Decodes a file as UTF-8 or UTF-16, with or without a byte order mark, and normalizes its line
/// endings.
public final class FileTextDecoder {

    private FileTextDecoder() {}

    /// @param latin1Fallback whether to read invalid UTF-8 as ISO 8859-1, as in legacy properties
    ///     files
    /// @throws PropertyFileException with the line of the first invalid byte
    public static String decode(byte[] bytes, boolean latin1Fallback) throws PropertyFileException {
        String text;
        if (startsWith(bytes, 0xEF, 0xBB, 0xBF)) {
            text = decodeAs(bytes, 3, StandardCharsets.UTF_8, latin1Fallback);
        } else if (startsWith(bytes, 0xFF, 0xFE)) {
            text = decodeAs(bytes, 2, StandardCharsets.UTF_16LE, latin1Fallback);
        } else if (startsWith(bytes, 0xFE, 0xFF)) {
            text = decodeAs(bytes, 2, StandardCharsets.UTF_16BE, latin1Fallback);
        } else if (bytes.length > 1 && bytes[0] == 0 && bytes[1] != 0) {
            text = decodeAs(bytes, 0, StandardCharsets.UTF_16BE, latin1Fallback);
        } else if (bytes.length > 1 && bytes[0] != 0 && bytes[1] == 0) {
            text = decodeAs(bytes, 0, StandardCharsets.UTF_16LE, latin1Fallback);
        } else {
            text = decodeAs(bytes, 0, StandardCharsets.UTF_8, latin1Fallback);
        }
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    private static boolean startsWith(byte[] bytes, int... mark) {
        for (int i = 0; i < mark.length; i++) {
            if (i >= bytes.length || (bytes[i] & 0xff) != mark[i]) {
                return false;
            }
        }
        return true;
    }

    private static String decodeAs(byte[] bytes, int from, Charset charset, boolean latin1Fallback)
            throws PropertyFileException {
        ByteBuffer rest = ByteBuffer.wrap(bytes, from, bytes.length - from);
        try {
            return charset.newDecoder().decode(rest).toString();
        } catch (CharacterCodingException malformed) {
            if (latin1Fallback) {
                return new String(bytes, from, bytes.length - from, StandardCharsets.ISO_8859_1);
            }
            int line = 1;
            for (int i = from; i < rest.position(); i++) {
                line += bytes[i] == '\n' ? 1 : 0;
            }
            throw new PropertyFileException(
                    line, "the text is not " + charset.name() + ": save the file as UTF-8");
        }
    }
}
