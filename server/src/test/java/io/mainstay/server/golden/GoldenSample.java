package io.mainstay.server.golden;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;

/// One line of a file of golden bytes. The files are append-only: nothing here rewrites a line.
///
/// @param version a command's format level, or a snapshot's version
/// @param value the decoded value; for a snapshot, the log entries that produce it
record GoldenSample(int version, String hex, JsonNode value) {

    static final JsonMapper JSON = new JsonMapper();
    static final Path DIRECTORY = Path.of("src/test/golden");

    /// Whether tests append the samples that are missing.
    static final boolean RECORDING = Boolean.getBoolean("mainstay.record-golden");

    static final String HOW_TO_RECORD =
            "run GoldenBytesTest with -Dmainstay.record-golden=true (see CONTRIBUTING.md)";

    ByteBuffer bytes() {
        return bytes(hex);
    }

    static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    static String hex(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return HexFormat.of().formatHex(copy);
    }

    static List<GoldenSample> read(String name) throws IOException {
        Path file = file(name);
        if (!Files.exists(file)) {
            return List.of();
        }
        return Files.readAllLines(file).stream()
                .map(line -> JSON.readValue(line, GoldenSample.class))
                .toList();
    }

    void appendTo(String name) throws IOException {
        Files.createDirectories(file(name).getParent());
        Files.writeString(
                file(name),
                JSON.writeValueAsString(this) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private static Path file(String name) {
        return DIRECTORY.resolve(name + ".jsonl");
    }
}
