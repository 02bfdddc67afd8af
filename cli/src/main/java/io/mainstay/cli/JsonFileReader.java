package io.mainstay.cli;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;

/// A JSON object that somebody gives to a command as a file or by a pipe.
public final class JsonFileReader {

    /// In the place of a file's name.
    private static final String STANDARD_INPUT = "-";

    private JsonFileReader() {}

    /// @param file `-` means `in`
    /// @param hint what to give, for whoever gave something else
    public static Object read(Path file, InputStream in, String hint) {
        boolean piped = file.toString().equals(STANDARD_INPUT);
        String name = piped ? "standard input" : file.toString();
        byte[] bytes;
        try {
            bytes = piped ? in.readAllBytes() : Files.readAllBytes(file);
        } catch (NoSuchFileException missing) {
            throw new CliException(ExitCode.USAGE, "file not found: " + name, missing);
        } catch (IOException unreadable) {
            throw new CliException(
                    ExitCode.USAGE, name + " cannot be read: " + unreadable, unreadable);
        }
        try {
            if (CliJson.parse(bytes) instanceof Map<?, ?> object) {
                return object;
            }
        } catch (JacksonException notJson) {
            throw new CliException(
                    ExitCode.USAGE,
                    "%s is not JSON: %s (%s)"
                            .formatted(name, hint, notJson.getOriginalMessage()),
                    notJson);
        }
        throw new CliException(ExitCode.USAGE, name + " is not a JSON object: " + hint);
    }
}
