package io.mainstay.cli;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.PrintWriter;

/// What all commands have in common: how errors look and which code they end with.
public final class CliErrorHandlers {

    private CliErrorHandlers() {}

    /// Sets the handlers of `root` and all its sub-commands.
    public static CommandLine install(CommandLine root) {
        root.setCaseInsensitiveEnumValuesAllowed(true);
        root.setUsageHelpAutoWidth(true);
        root.setExitCodeExceptionMapper(CliErrorHandlers::exitCode);
        root.setExecutionExceptionHandler(
                (failure, command, parsed) -> {
                    printFailure(command, failure);
                    return exitCode(failure);
                });
        root.setParameterExceptionHandler((failure, arguments) -> onUsageError(failure));
        return root;
    }

    private static int onUsageError(ParameterException failure) {
        CommandLine command = failure.getCommandLine();
        PrintWriter err = command.getErr();
        // picocli says the word twice.
        String message = String.valueOf(failure.getMessage());
        err.println("mainstay: " + message.replace("option option", "option"));
        UnmatchedArgumentException.printSuggestions(failure, err);
        err.println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
        return ExitCode.USAGE;
    }

    private static void printFailure(CommandLine command, Exception failure) {
        String message = failure.getMessage();
        if (failure instanceof CliException && message != null) {
            message.lines().forEach(line -> command.getErr().println("mainstay: " + line));
            return;
        }
        command.getErr().println("mainstay: unexpected failure: " + failure);
        failure.printStackTrace(command.getErr());
    }

    private static int exitCode(Throwable failure) {
        return failure instanceof CliException known ? known.exitCode() : ExitCode.FAILED;
    }
}
