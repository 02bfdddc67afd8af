package io.mainstay.cli;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;

/// Reads a JSON object from a file or from standard input.
public final class JsonFileReader {

    /// The file name that means standard input.
    private static final String STANDARD_INPUT = "-";

    private JsonFileReader() {}

    /// @param file `-` reads from `in`
    /// @param hint describes the expected input in the error message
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
                    "%s is not JSON: %s (%s)".formatted(name, hint, notJson.getOriginalMessage()),
                    notJson);
        }
        throw new CliException(ExitCode.USAGE, name + " is not a JSON object: " + hint);
    }
}
