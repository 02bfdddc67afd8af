package io.mainstay.testkit.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Runs system commands.
final class SystemCommands {

    private SystemCommands() {}

    /// Runs a command and returns its output.
    ///
    /// @throws IllegalStateException with the output, if the command failed
    static String run(List<String> command) {
        Result result = execute(command);
        if (result.exit != 0) {
            throw new IllegalStateException(String.join(" ", command) + ": " + result.output);
        }
        return result.output;
    }

    static boolean succeeds(List<String> command) {
        try {
            return execute(command).exit == 0;
        } catch (UncheckedIOException missing) {
            return false;
        }
    }

    private record Result(int exit, String output) {}

    private static Result execute(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.waitFor(), output);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot run " + command.getFirst(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while running " + command.getFirst(), e);
        }
    }
}
