package io.mainstay.platform;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a user-written text file that a setting refers to. It is read at startup and never
/// written.
public final class ConfigTextFile {

    private ConfigTextFile() {}

    /// Returns the UTF-8 content without a byte order mark.
    ///
    /// @throws IOException with a message that names the file
    public static String read(Path file) throws IOException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (IOException unreadable) {
            throw new IOException(file + " cannot be read: " + unreadable, unreadable);
        }
        try {
            String text =
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return text.startsWith("\ufeff") ? text.substring(1) : text;
        } catch (CharacterCodingException notUtf8) {
            throw new IOException(file + " is not valid UTF-8: save it as UTF-8", notUtf8);
        }
    }
}
