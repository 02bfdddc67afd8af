package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Checks the areas of `--long`. `-Dmainstay.write-docs=true` rewrites their page.
@Tag("server")
class TestAreasTest {

    private static final Path ROOT = Path.of(System.getProperty("mainstay.root", ".."));

    private record Area(String name, String covers) {}

    private static List<Area> areas() throws IOException {
        return Files.readAllLines(ROOT.resolve("scripts/test-areas")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split("\\|", 3))
                .map(fields -> new Area(fields[0].strip(), fields[2].strip()))
                .toList();
    }

    @Test
    void everyClassIsInAnAreaAndNoAreaIsEmpty() throws Exception {
        Process listing =
                new ProcessBuilder("sh", "scripts/test-classes").directory(ROOT.toFile()).start();
        List<String> classes =
                new String(listing.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .toList();
        assertThat(listing.waitFor()).isZero();

        List<String> names = areas().stream().map(Area::name).toList();
        assertThat(classes)
                .as("give these a @Tag, or list their package in scripts/test-areas")
                .filteredOn(line -> !names.contains(line.split(" ", 2)[0]))
                .isEmpty();
        assertThat(classes.stream().map(line -> line.split(" ", 2)[0]).distinct())
                .containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void pageIsCurrent() throws IOException {
        String expected =
                """
                # Test areas

                Generated from `scripts/test-areas`. Run an area with [`./mainstay test --long AREA`](../../CONTRIBUTING.md#long-tests).

                | area | covers, beyond the default run |
                |---|---|
                """
                        + areas().stream()
                                .map(
                                        area ->
                                                "| `%s` | %s |\n"
                                                        .formatted(area.name(), area.covers()))
                                .collect(Collectors.joining());
        Path page = ROOT.resolve("docs/internals/test-areas.md");
        if (Boolean.getBoolean("mainstay.write-docs")) {
            Files.writeString(page, expected);
        }
        assertThat(page).as("run this test with -Dmainstay.write-docs=true").hasContent(expected);
    }
}
