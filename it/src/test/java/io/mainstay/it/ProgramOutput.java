package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Runs a program to its end.
public final class ProgramOutput {

    private ProgramOutput() {}

    /// Returns the output, with the errors.
    public static String of(Path directory, Map<String, String> environment, String... command)
            throws Exception {
        Path log = Files.createTempFile(directory, "program", ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES))
                    .as("%s ends", List.of(command))
                    .isTrue();
            return Files.readString(log).strip();
        } finally {
            process.destroyForcibly();
        }
    }
}
