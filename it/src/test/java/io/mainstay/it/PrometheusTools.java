package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Runs the programs of Debian's package `prometheus` from the `PATH`.
public final class PrometheusTools {

    public static final Path ALERTS = Path.of("../ops/mainstay-alerts.yml").toAbsolutePath();
    public static final Path DASHBOARD = Path.of("../ops/mainstay-dashboard.json");

    private PrometheusTools() {}

    /// Skips the test if the program is missing, except in CI.
    public static Process start(ProcessBuilder program) throws IOException {
        try {
            return program.redirectErrorStream(true).start();
        } catch (IOException missing) {
            assumeTrue(System.getenv("MAINSTAY_CI") != null, "skipped: package prometheus");
            throw missing;
        }
    }

    /// Returns the output of `promtool`.
    public static String promtool(String input, String... arguments) throws Exception {
        Process process =
                start(
                        new ProcessBuilder(
                                Stream.concat(Stream.of("promtool"), Stream.of(arguments))
                                        .toList()));
        try (var in = process.outputWriter()) {
            in.write(input);
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        // 3 reports style findings only.
        assertThat(process.waitFor()).as(output).isIn(0, 3);
        return output;
    }
}
