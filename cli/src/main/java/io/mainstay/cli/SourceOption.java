package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.function.Supplier;

/// The `--source` option of the commands that copy from another Mainstay cluster.
public final class SourceOption {

    @Option(
            names = "--source",
            required = true,
            paramLabel = "SERVER",
            description =
                    "Admin address or saved name of the node to copy from, such as a drill. --user, --token and --ca apply to it too.")
    private String server = "";

    String server() {
        return server;
    }

    /// Runs a request to the source, and names the source in its failure.
    public static <T extends @Nullable Object> T read(Supplier<T> request) {
        try {
            return request.get();
        } catch (CliException failure) {
            throw new CliException(failure.exitCode(), "source: " + failure.getMessage(), failure);
        }
    }
}
