package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.BuildInfo;
import io.mainstay.cli.VersionCommand;
import io.mainstay.server.Main;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/// Checks the version that the program reports.
class VersionCommandTest {

    @ParameterizedTest
    @ValueSource(strings = {"version", "--version", "-V"})
    void versionAndCommitArePrinted(String argument) {
        StringWriter out = new StringWriter();
        int exit = Main.commandLine(config -> null).setOut(new PrintWriter(out)).execute(argument);
        assertThat(exit).isZero();
        assertThat(out.toString())
                .startsWith("mainstay " + BuildInfo.current())
                .containsPattern(
                        "^mainstay [0-9]+\\.[0-9]+\\.[0-9]+ \\(([0-9a-f]{7}\\+?|unknown)\\), Java 25");
    }

    @Test
    void versionMatchesTheProject() throws IOException {
        assertThat(Files.readString(Path.of("pom.xml")))
                .contains("<version>" + VersionCommand.version() + "</version>");
    }

    @Test
    void nextVersionHasAChangelogSection() throws IOException {
        assertThat(Files.readString(Path.of("..", "CHANGELOG.md")))
                .contains("\n## " + VersionCommand.version());
    }
}
