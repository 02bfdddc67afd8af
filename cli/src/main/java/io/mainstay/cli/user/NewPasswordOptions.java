package io.mainstay.cli.user;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.Console;

/// Obtains a new password from a prompt or from `MAINSTAY_NEW_PASSWORD`; otherwise the node
/// generates one. A password is never an argument: arguments are stored in the shell history, and
/// other users of the machine can read them.
public final class NewPasswordOptions {

    /// The environment variable that holds the new password.
    public static final String ENV_VARIABLE = "MAINSTAY_NEW_PASSWORD";

    @Option(
            names = "--prompt",
            description =
                    "Prompts for the new password, instead of generating a random one that is shown once.")
    private boolean prompt;

    /// Returns the supplied password, or null if the node should generate one.
    public @Nullable String read(String user) {
        if (!prompt) {
            String given = System.getenv(ENV_VARIABLE);
            return given == null || given.isEmpty() ? null : given;
        }
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--prompt requires a terminal; without one, set " + ENV_VARIABLE);
        }
        String first = promptFor(console, "New password for " + user + ": ");
        if (!first.equals(promptFor(console, "Repeat the password: "))) {
            throw new CliException(
                    ExitCode.USAGE, "the passwords do not match; nothing was changed");
        }
        return first;
    }

    private static String promptFor(Console console, String promptText) {
        char[] typed = console.readPassword("%s", promptText);
        if (typed == null || typed.length == 0) {
            throw new CliException(ExitCode.USAGE, "no password entered; nothing was changed");
        }
        return new String(typed);
    }
}
