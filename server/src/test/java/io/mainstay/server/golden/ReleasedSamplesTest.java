package io.mainstay.server.golden;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FormatLevel;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// Checks that the golden bytes of the last release are unchanged, and that later formats have a
/// new format level or snapshot version.
///
/// A release records its samples with `-Dmainstay.record-release=true`.
class ReleasedSamplesTest {

    /// The released format level, then a line for each file: name, samples and their checksum.
    private static final Path MANIFEST = Path.of("src/test/released-samples.txt");

    private static final String LEVEL = "format-level ";
    private static final Map<String, Integer> RELEASED_COUNTS = new HashMap<>();

    private static List<String> manifest;
    private static int releasedLevel;

    @BeforeAll
    static void readManifest() throws IOException {
        if (Boolean.getBoolean("mainstay.record-release")) {
            List<String> lines = new ArrayList<>(List.of(LEVEL + FormatLevel.NEWEST));
            for (String name : names("")) {
                lines.add(describe(name, GoldenSample.read(name)));
            }
            Files.write(MANIFEST, lines);
        }
        manifest = new ArrayList<>(Files.readAllLines(MANIFEST));
        releasedLevel = Integer.parseInt(manifest.removeFirst().substring(LEVEL.length()));
        for (String line : manifest) {
            String[] fields = line.split(" ");
            RELEASED_COUNTS.put(fields[0], Integer.valueOf(fields[1]));
        }
    }

    @Test
    void releasedSamplesAreUnchanged() throws IOException {
        List<String> changed = new ArrayList<>(manifest);
        for (String name : names("")) {
            changed.remove(describe(name, released(name)));
        }
        assertThat(changed).as("files whose released lines were changed or deleted").isEmpty();
    }

    @Test
    void newCommandsHaveANewFormatLevel() throws IOException {
        for (String name : names("commands")) {
            assertThat(unreleased(name))
                    .as("%s: format level %d is released; add a new one", name, releasedLevel)
                    .allMatch(sample -> sample.version() > releasedLevel);
        }
    }

    @Test
    void newStateMachinesHaveANewFormatLevel() {
        assertThat(
                        MachineCatalog.ALL.stream()
                                .filter(
                                        machine ->
                                                !RELEASED_COUNTS.containsKey(machine.snapshots()))
                                .map(GoldenMachine::id))
                .as("format level %d is released; add a new one", releasedLevel)
                .allMatch(id -> id.since() > releasedLevel);
    }

    @Test
    void newSnapshotsHaveANewVersion() throws IOException {
        for (String name : names("snapshots")) {
            List<Integer> versions = released(name).stream().map(GoldenSample::version).toList();
            assertThat(unreleased(name))
                    .as("%s: the versions %s are released; add a new one", name, versions)
                    .noneMatch(sample -> versions.contains(sample.version()));
        }
    }

    private static List<GoldenSample> released(String name) throws IOException {
        return GoldenSample.read(name).stream()
                .limit(RELEASED_COUNTS.getOrDefault(name, 0))
                .toList();
    }

    private static List<GoldenSample> unreleased(String name) throws IOException {
        return GoldenSample.read(name).stream()
                .skip(RELEASED_COUNTS.getOrDefault(name, 0))
                .toList();
    }

    /// The checksum omits the decoded values, which change when a record or field is renamed.
    private static String describe(String name, List<GoldenSample> samples) {
        CRC32C checksum = new CRC32C();
        for (GoldenSample sample : samples) {
            checksum.update(
                    (sample.version() + " " + sample.hex() + "\n")
                            .getBytes(StandardCharsets.UTF_8));
        }
        return "%s %d %08x".formatted(name, samples.size(), checksum.getValue());
    }

    private static List<String> names(String directory) throws IOException {
        try (Stream<Path> files = Files.walk(GoldenSample.DIRECTORY.resolve(directory))) {
            return files.map(file -> GoldenSample.DIRECTORY.relativize(file).toString())
                    .filter(name -> name.endsWith(".jsonl"))
                    .map(name -> name.replace(".jsonl", ""))
                    .sorted()
                    .toList();
        }
    }
}
