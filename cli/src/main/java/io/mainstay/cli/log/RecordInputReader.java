package io.mainstay.cli.log;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.platform.TextDecoder;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Reads the records for `mainstay topic produce`, in the form that the admin API accepts.
///
/// @param keySeparator splits a line into key and value; `null` if lines have no key
/// @param charset applies to text without a byte order mark
record RecordInputReader(Format format, @Nullable String keySeparator, Charset charset) {
    static final int MAX_VALUE_BYTES = 4 << 20;

    private static final List<String> FIELDS =
            List.of("key", "keyEncoding", "payload", "encoding", "headers", "partition", "timeMs");

    /// The fields of a consumed record that the node assigns.
    private static final Set<String> ASSIGNED = Set.of("offset", "bytes", "truncated");

    enum Format {
        LINES,
        RAW,
        JSON;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param file `-` is standard input
    /// @param onIdle runs before a read waits for standard input
    void read(String file, Consumer<Map<String, @Nullable Object>> each, Runnable onIdle) {
        String name = file.equals("-") ? "standard input" : file;
        try (InputStream in =
                file.equals("-") ? standardInput(onIdle) : new FileInputStream(file)) {
            switch (format) {
                case RAW -> each.accept(recordOf(name, in.readNBytes(MAX_VALUE_BYTES + 1)));
                case LINES -> readLines(name, decode(in), each);
                case JSON ->
                        CliJson.parseEach(
                                decode(in),
                                (json, line) ->
                                        each.accept(fromJson(name + ", line " + line, json)));
            }
        } catch (CharacterCodingException malformed) {
            throw notText(name);
        } catch (JacksonException malformed) {
            if (malformed.getCause() instanceof CharacterCodingException) {
                throw notText(name);
            }
            var at = malformed.getLocation();
            throw invalid(
                    at == null ? name : name + ", line " + at.getLineNr(),
                    "invalid JSON: " + malformed.getOriginalMessage());
        } catch (IOException unreadable) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot read " + name + ": " + unreadable.getMessage(),
                    unreadable);
        }
    }

    private static InputStream standardInput(Runnable onIdle) {
        return new FilterInputStream(System.in) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (in.available() == 0) {
                    onIdle.run();
                }
                return in.read(bytes, offset, length);
            }
        };
    }

    private BufferedReader decode(InputStream bytes) throws IOException {
        return new BufferedReader(TextDecoder.reader(bytes, charset));
    }

    private void readLines(
            String name, BufferedReader in, Consumer<Map<String, @Nullable Object>> each)
            throws IOException {
        long number = 0;
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            number++;
            // Files that were concatenated have a byte order mark in the middle.
            String text = line.startsWith("\uFEFF") ? line.substring(1) : line;
            if (!text.isBlank()) {
                each.accept(fromLine(name + ", line " + number, text));
            }
        }
    }

    private Map<String, @Nullable Object> fromLine(String place, String line) {
        if (line.indexOf(0) >= 0) {
            throw notText(place);
        }
        if (keySeparator == null) {
            return recordOf(place, line.getBytes(StandardCharsets.UTF_8));
        }
        int at = line.indexOf(keySeparator);
        if (at < 0) {
            throw invalid(place, "the key separator '" + keySeparator + "' is missing");
        }
        Map<String, @Nullable Object> record =
                recordOf(
                        place,
                        line.substring(at + keySeparator.length())
                                .getBytes(StandardCharsets.UTF_8));
        record.put("key", line.substring(0, at));
        return record;
    }

    private static Map<String, @Nullable Object> recordOf(String place, byte[] value) {
        if (value.length > MAX_VALUE_BYTES) {
            throw invalid(place, "the value is larger than 4 MiB: use a Kafka client");
        }
        Map<String, @Nullable Object> record = new LinkedHashMap<>();
        record.put("payload", Base64.getEncoder().encodeToString(value));
        record.put("encoding", "base64");
        return record;
    }

    private static Map<String, @Nullable Object> fromJson(String place, @Nullable Object json) {
        if (!(json instanceof Map<?, ?> fields)
                || !fields.containsKey("payload")
                || !(fields.get("payload") == null || fields.get("payload") instanceof String)) {
            throw invalid(
                    place,
                    "expected an object whose \"payload\" is a string or null. To produce JSON documents as values, use --format lines or raw");
        }
        if (Boolean.TRUE.equals(fields.get("truncated"))) {
            throw invalid(place, "the record is truncated");
        }
        Map<String, @Nullable Object> record = new LinkedHashMap<>();
        for (Map.Entry<?, ?> field : fields.entrySet()) {
            String name = String.valueOf(field.getKey());
            if (FIELDS.contains(name)) {
                record.put(name, field.getValue());
            } else if (!ASSIGNED.contains(name)) {
                throw invalid(
                        place,
                        "unknown field '%s' (allowed: %s)"
                                .formatted(name, String.join(", ", FIELDS)));
            }
        }
        return record;
    }

    private CliException notText(String place) {
        return invalid(
                place,
                "not "
                        + charset
                        + " text. Name its encoding, such as --charset windows-1252 or UTF-16LE, or use --format raw for binary data");
    }

    private static CliException invalid(String place, String problem) {
        return new CliException(ExitCode.USAGE, place + ": " + problem);
    }
}
