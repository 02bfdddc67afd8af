package io.mainstay.cli.messaging;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Reads the messages for `mainstay publish` from files and standard input.
///
/// @param files `-` is standard input, which is also the default
/// @param linePerMessage whether each line is a message, instead of each file
/// @param jsonMessages whether each line is JSON: one message, or an admin API response with
///     messages
record PublishInputReader(List<String> files, boolean linePerMessage, boolean jsonMessages) {

    private static final String STANDARD_INPUT = "-";

    /// The fields of a peeked or consumed message that are published again.
    private static final Set<String> REPUBLISHED_FIELDS =
            Set.of(
                    "payload",
                    "encoding",
                    "headers",
                    "contentType",
                    "correlationId",
                    "replyTo",
                    "messageId",
                    "priority",
                    "type");

    /// Larger bodies must be published over AMQP.
    private static final int MAX_BYTES = 1 << 20;

    void forEach(Consumer<Map<String, Object>> each) {
        for (String file : files.isEmpty() ? List.of(STANDARD_INPUT) : files) {
            try (InputStream in = open(file)) {
                if (linePerMessage || jsonMessages) {
                    readLines(in, each);
                } else {
                    each.accept(encodeBody(file, in.readNBytes(MAX_BYTES + 1)));
                }
            } catch (NoSuchFileException missing) {
                throw new CliException(ExitCode.USAGE, "file not found: " + file, missing);
            } catch (IOException | InvalidPathException unreadable) {
                throw new CliException(
                        ExitCode.USAGE, "cannot read " + file + ": " + unreadable, unreadable);
            }
        }
    }

    private static InputStream open(String file) throws IOException {
        return file.equals(STANDARD_INPUT)
                ? System.in
                : new BufferedInputStream(Files.newInputStream(Path.of(file)));
    }

    private void readLines(InputStream in, Consumer<Map<String, Object>> each) throws IOException {
        BufferedReader reader =
                new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            if (linePerMessage) {
                each.accept(Map.of("payload", line));
            } else if (!line.isBlank()) {
                Object json =
                        CliJson.parse(
                                line,
                                "an input line is not JSON: expected the output of 'peek -o json'");
                List<?> items =
                        CliJson.member(json, "items") == null
                                ? List.of(json == null ? Map.of() : json)
                                : CliJson.list(json, "items");
                items.forEach(message -> each.accept(toRepublish(message)));
            }
        }
    }

    private static Map<String, Object> toRepublish(Object message) {
        if (Boolean.TRUE.equals(CliJson.member(message, "truncated"))) {
            throw new CliException(ExitCode.USAGE, "an input message has a truncated body");
        }
        if (!(message instanceof Map<?, ?> fields) || !fields.containsKey("payload")) {
            throw new CliException(ExitCode.USAGE, "an input message has no payload");
        }
        Map<String, Object> kept = new LinkedHashMap<>();
        fields.forEach(
                (name, value) -> {
                    if (REPUBLISHED_FIELDS.contains(name) && value != null) {
                        kept.put(String.valueOf(name), value);
                    }
                });
        return kept;
    }

    private static Map<String, Object> encodeBody(String file, byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new CliException(
                    ExitCode.USAGE,
                    file
                            + " is larger than "
                            + MAX_BYTES
                            + " bytes: publish larger messages over AMQP");
        }
        try {
            String text =
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return Map.of("payload", text);
        } catch (CharacterCodingException notUtf8) {
            return Map.of(
                    "payload", Base64.getEncoder().encodeToString(bytes), "encoding", "base64");
        }
    }
}
