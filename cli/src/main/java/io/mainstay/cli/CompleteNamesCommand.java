package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// `mainstay complete-names LINE`: prints the completion candidates for a partial command line. If
/// the node is unreachable or a password is missing, it prints nothing and does not fail.
///
/// Names are untrusted, because any user who may declare a queue chooses them. Shell metacharacters
/// are therefore escaped with a backslash, and names with control characters are omitted.
@Command(
        name = "complete-names",
        hidden = true,
        description =
                "Prints completion candidates for a partial command line. Used by completion scripts.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay complete-names 'mainstay queue show o'"})
public final class CompleteNamesCommand implements Runnable {

    private static final int MAX_CANDIDATES = 500;

    @Parameters(paramLabel = "LINE", description = "The command line typed so far.")
    private String line = "";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    @Override
    public void run() {
        if (spec != null) {
            CommandLine program = spec.root().commandLine();
            complete(program, line).forEach(spec.commandLine().getOut()::println);
            spec.commandLine().getOut().flush();
        }
    }

    static List<String> complete(CommandLine program, String line) {
        List<String> words = new ArrayList<>(List.of(line.stripLeading().split("\\s+", -1)));
        String word = words.removeLast();
        if (words.isEmpty()) {
            return List.of();
        }
        // Drop the program name.
        words.removeFirst();
        CommandLine command = program;
        command.getCommandSpec().parser().collectErrors(true);
        for (String each : words) {
            if (!command.getSubcommands().containsKey(each)) {
                break;
            }
            command = command.getSubcommands().get(each);
            command.getCommandSpec().parser().collectErrors(true);
        }
        if (!(command.getCommand() instanceof CompletionSource source)) {
            return List.of();
        }
        try {
            String label = nextLabel(program, command, words);
            return label == null ? List.of() : candidates(source.completions(label, word), word);
        } catch (CliException | CommandLine.PicocliException unknown) {
            return List.of();
        }
    }

    /// Returns the label of the next argument: an option name without dashes, or a parameter label;
    /// `null` if the command takes no more. Also parses the options typed so far into the command.
    private static @Nullable String nextLabel(
            CommandLine program, CommandLine command, List<String> words) {
        CommandSpec spec = command.getCommandSpec();
        OptionSpec option = words.isEmpty() ? null : spec.findOption(words.getLast());
        boolean expectsValue = option != null && option.arity().min() > 0;
        List<String> completeWords = expectsValue ? words.subList(0, words.size() - 1) : words;
        ParseResult parsed = program.parseArgs(completeWords.toArray(String[]::new));
        while (parsed.hasSubcommand()) {
            parsed = parsed.subcommand();
        }
        if (option != null && expectsValue) {
            return option.longestName().replaceFirst("^-+", "").toUpperCase(Locale.ROOT);
        }
        List<PositionalParamSpec> parameters = spec.positionalParameters();
        int at = parsed.matchedPositionals().size();
        return at < parameters.size() ? parameters.get(at).paramLabel() : null;
    }

    private static List<String> candidates(List<String> names, String word) {
        // Shells start a new word after a colon.
        int colon = word.lastIndexOf(':') + 1;
        return names.stream()
                .filter(name -> name.regionMatches(true, 0, word, 0, word.length()))
                .filter(name -> TextTable.text(name).equals(name))
                .limit(MAX_CANDIDATES)
                .map(name -> escape(name.substring(colon)))
                .toList();
    }

    private static String escape(String name) {
        return name.replaceAll("[^\\p{L}\\p{N}_./:@%+=,-]", "\\\\$0");
    }
}
