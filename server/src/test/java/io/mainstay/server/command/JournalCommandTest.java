package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliErrorHandlers;
import io.mainstay.cli.ExitCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;

class JournalCommandTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return CliErrorHandlers.install(new CommandLine(new JournalCommand()))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
    }

    @Test
    void missingDirectoryIsReportedAndNotCreated(@TempDir Path directory) {
        Path missing = directory.resolve("none");

        assertThat(run("verify", "--data", missing.toString())).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(err.toString()).contains("Data directory " + missing + " does not exist");
        assertThat(missing).doesNotExist();
    }

    @Test
    void aDirectoryWithoutJournalIsIntact(@TempDir Path directory) {
        assertThat(run("verify", "--data", directory.toString())).isZero();
        assertThat(run("stats", "--data", directory.toString(), "-o", "json")).isZero();
        assertThat(out.toString()).contains("intact").contains("\"records\":0");
    }
}
