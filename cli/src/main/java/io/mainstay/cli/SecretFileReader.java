package io.mainstay.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a secret from a file, so that it appears in no command line.
public final class SecretFileReader {

    private SecretFileReader() {}

    /// Returns the first line.
    public static String read(Path file) {
        try {
            return Files.readString(file).lines().findFirst().orElse("");
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.USAGE, "cannot read the secret from " + file + ": " + e);
        }
    }
}
