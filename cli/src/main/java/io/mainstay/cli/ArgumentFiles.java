package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

import java.io.File;
import java.io.FileReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StreamTokenizer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Replaces an argument `@FILE` with the words in that file, unless the argument is data.
///
/// An argument is data if it is the value of a command's own option, fills one of its parameters, or
/// follows `--`. The same rule applies to the words in a file. picocli's own expansion runs before
/// it knows the role of an argument, and would replace a message body such as `@alice`.
final class ArgumentFiles {

    private final List<String> expanded = new ArrayList<>();

    /// The files that are being expanded, so that a file cannot include itself.
    private final Set<File> openFiles = new HashSet<>();

    private CommandSpec command;
    private int parameterIndex;

    /// The option whose value is the next argument.
    private @Nullable OptionSpec awaitingValue;

    private boolean optionsEnded;

    private ArgumentFiles(CommandSpec root) {
        this.command = root;
    }

    static void install(CommandLine root) {
        root.setExpandAtFiles(false);
        root.getCommandSpec()
                .preprocessor(
                        (stack, spec, _, _) -> {
                            ArgumentFiles files = new ArgumentFiles(spec);
                            // The top of the stack is the first argument.
                            stack.reversed().forEach(files::add);
                            stack.clear();
                            stack.addAll(files.expanded.reversed());
                            return false;
                        });
    }

    private void add(String argument) {
        OptionSpec option = awaitingValue;
        if (option != null
                && CommonOptions.of(option) != null
                && argument.startsWith("@")
                && expand(new File(argument.substring(1)))) {
            return;
        }
        if (option != null || optionsEnded) {
            awaitingValue = null;
        } else if (argument.equals("--")) {
            optionsEnded = true;
        } else if (argument.startsWith("-") && argument.length() > 1) {
            awaitingValue = followedByValue(argument);
        } else if (command.subcommands().get(argument) instanceof CommandLine subcommand) {
            command = subcommand.getCommandSpec();
            parameterIndex = 0;
        } else if (command.positionalParameters().stream()
                .anyMatch(parameter -> parameter.index().contains(parameterIndex))) {
            parameterIndex++;
        } else if (argument.startsWith("@") && expand(new File(argument.substring(1)))) {
            return;
        }
        expanded.add(argument);
    }

    /// Returns the option that takes the next argument as its value, if any.
    ///
    /// @param argument an option, or several short ones such as `-qn`
    private @Nullable OptionSpec followedByValue(String argument) {
        if (command.optionsMap().get(argument) instanceof OptionSpec option) {
            return option.arity().min() > 0 ? option : null;
        }
        for (int i = 1; i < argument.length(); i++) {
            OptionSpec option = command.posixOptionsMap().get(argument.charAt(i));
            if (option == null || option.arity().min() > 0) {
                return i == argument.length() - 1 ? option : null;
            }
        }
        return null;
    }

    /// Returns false if the file cannot be expanded. The parser then rejects the argument.
    private boolean expand(File file) {
        if (!file.canRead() || !openFiles.add(file)) {
            return false;
        }
        readWords(file).forEach(this::add);
        openFiles.remove(file);
        return true;
    }

    /// Reads picocli's syntax: white space separates words, quotes join them, and `#` starts a
    /// comment.
    private List<String> readWords(File file) {
        try (Reader reader = new FileReader(file, StandardCharsets.UTF_8)) {
            StreamTokenizer tokens = new StreamTokenizer(reader);
            tokens.resetSyntax();
            tokens.wordChars(' ' + 1, 255);
            tokens.whitespaceChars(0, ' ');
            tokens.quoteChar('"');
            tokens.quoteChar('\'');
            tokens.commentChar('#');
            List<String> words = new ArrayList<>();
            while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
                words.add(tokens.sval);
            }
            return words;
        } catch (IOException failure) {
            throw new ParameterException(
                    command.commandLine(),
                    "cannot read the argument file: " + failure.getMessage(),
                    failure);
        }
    }
}
