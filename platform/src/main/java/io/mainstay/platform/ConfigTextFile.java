package io.mainstay.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a user-written text file that a setting refers to. It is read at startup and never
/// written.
public final class ConfigTextFile {

    private ConfigTextFile() {}

    /// Returns the content, decoded by [TextDecoder].
    ///
    /// @throws IOException with a message that names the file
    public static String read(Path file) throws IOException {
        try {
            return TextDecoder.decode(Files.readAllBytes(file));
        } catch (TextDecoder.InvalidTextException invalid) {
            throw new IOException(file + ": " + invalid.getMessage(), invalid);
        } catch (IOException unreadable) {
            throw new IOException(file + " cannot be read: " + unreadable, unreadable);
        }
    }
}
