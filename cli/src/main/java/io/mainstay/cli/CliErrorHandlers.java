package io.mainstay.cli;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.PrintWriter;

/// Prints errors and maps them to exit codes, in the same way for all commands.
public final class CliErrorHandlers {

    private CliErrorHandlers() {}

    /// Installs the handlers, the help layout and [ArgumentFiles] on `root` and all its subcommands.
    public static CommandLine install(CommandLine root) {
        ArgumentFiles.install(root);
        root.setCaseInsensitiveEnumValuesAllowed(true);
        root.setUsageHelpAutoWidth(true);
        root.setHelpFactory(new CliHelp.Factory());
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
        // picocli repeats the word "option" in some messages.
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
