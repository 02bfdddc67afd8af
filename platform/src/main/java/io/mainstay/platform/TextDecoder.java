package io.mainstay.platform;

import io.mainstay.common.Utf8Validator;

import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Turns a user's file into text. Its byte order mark names the charset, or else the caller does.
/// Invalid bytes are rejected, never replaced.
public final class TextDecoder {

    private TextDecoder() {}

    /// Returns a reader that throws `CharacterCodingException` at an invalid byte.
    public static Reader reader(InputStream bytes, Charset declared) throws IOException {
        BOMInputStream in =
                BOMInputStream.builder()
                        .setInputStream(bytes)
                        .setByteOrderMarks(
                                ByteOrderMark.UTF_8,
                                ByteOrderMark.UTF_16LE,
                                ByteOrderMark.UTF_16BE,
                                ByteOrderMark.UTF_32LE,
                                ByteOrderMark.UTF_32BE)
                        .get();
        Charset charset = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : declared;
        return new InputStreamReader(in, charset.newDecoder());
    }

    /// Decodes a file that is UTF-8 unless it has a byte order mark.
    public static String decode(byte[] bytes) throws InvalidTextException {
        return decode(bytes, StandardCharsets.UTF_8);
    }

    public static String decode(byte[] bytes, Charset declared) throws InvalidTextException {
        String text;
        try (Reader reader = reader(new ByteArrayInputStream(bytes), declared)) {
            text = reader.readAllAsString();
        } catch (IOException invalid) {
            throw new InvalidTextException(
                    Utf8Validator.firstInvalidLine(bytes),
                    "the text is not UTF-8: save the file as UTF-8");
        }
        if (text.indexOf(0) >= 0) {
            throw new InvalidTextException(
                    0, "the text has NUL characters: if it is UTF-16, save the file as UTF-8");
        }
        return text;
    }

    /// Its message is meant for the user.
    public static final class InvalidTextException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int line;

        private InvalidTextException(int line, String message) {
            super(message);
            this.line = line;
        }

        /// Counts from 1; 0 if the whole file is affected.
        public int line() {
            return line;
        }
    }
}
