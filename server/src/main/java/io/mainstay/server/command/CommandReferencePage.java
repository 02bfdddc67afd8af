package io.mainstay.server.command;

import io.mainstay.cli.CommandSubject;
import io.mainstay.cli.CommonOptions;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;

/// Generates the Markdown reference of the commands from their help texts: an index, and one page
/// per top-level command.
public final class CommandReferencePage {

    private static final String ARGUMENT_FILES =
            """

            ## Argument files

            `@FILE` after a command's parameters is replaced with the words in that file. Quotes join words, and `#` starts a comment.

                mainstay queue show orders @production.args

            The value of a common option may be a file too: `--token @token.txt`.
            The value of any other option, a parameter and everything after `--` are literal: `mainstay publish orders @alice` sends `@alice`.
            A command with an omitted optional parameter, or with any number of them, takes `@FILE` as that parameter.
            """;

    private static final String INTRODUCTION =
            """
            # Command line

            Generated from the help texts; `mainstay COMMAND --help` prints the same. `demo`, `test`, `bench`, `package` and
            `install-client` exist only in a source checkout and have their own `--help`.

            Resources share these verbs, where the operation exists:

            | verb | alias | action |
            |---|---|---|
            | `list` | `ls` | Lists the resources. |
            | `show` | `describe` | Shows one resource. |
            | `create` | `add` | Creates a resource. Its help says if it also replaces or changes an existing one. |
            | `update` | | Changes an existing resource, and keeps what is omitted. Exit code 5 if it does not exist. |
            | `delete` | `remove` | Deletes a resource. |

            Where `update` reads a resource and writes it back, the write is conditional, so it overwrites no concurrent change. Queues,
            exchanges, bindings and Bloom filters are immutable: their `update` exits with code 2 and names the alternative.
            """;

    private CommandReferencePage() {}

    /// Returns the pages by their path, relative to `docs/reference`.
    public static Map<String, String> render(CommandLine root) {
        Map<String, String> pages = new LinkedHashMap<>();
        StringBuilder index = new StringBuilder(INTRODUCTION);
        for (CommandSubject subject : CommandSubject.values()) {
            index.append("\n## ")
                    .append(subject.title())
                    .append("\n\n| command | description |\n|---|---|\n");
            for (CommandLine command : subject.commandsOf(root)) {
                String path = "cli/" + command.getCommandName() + ".md";
                appendRow(
                        index,
                        "[`" + command.getCommandName() + "`](" + path + ")",
                        CommandSubject.summary(command));
                pages.put(path, renderCommand(command));
            }
        }
        appendCommonOptions(index, root);
        index.append(ARGUMENT_FILES);
        index.append("\n## Exit codes\n\n| code | meaning |\n|---|---|\n");
        ExitCode.descriptions().forEach((code, meaning) -> appendRow(index, "" + code, meaning));
        pages.put("cli.md", index.toString());
        return pages;
    }

    private static void appendCommonOptions(StringBuilder index, CommandLine root) {
        index.append(
                "\n## Common options\n\nEvery command accepts `-h` and `--help`. Its help names the sets below that it accepts.\n");
        for (CommonOptions set : CommonOptions.values()) {
            index.append("\n### ")
                    .append(set.title())
                    .append("\n\n| option | description |\n|---|---|\n");
            for (OptionSpec option : set.optionsIn(root)) {
                String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
                appendRow(
                        index,
                        "`" + String.join("`, `", option.names()) + value + "`",
                        String.join(" ", option.description()));
            }
        }
    }

    private static void appendRow(StringBuilder table, String key, String description) {
        table.append("| ").append(key).append(" | ").append(description).append(" |\n");
    }

    private static String renderCommand(CommandLine command) {
        StringBuilder page = new StringBuilder("# " + command.getCommandSpec().qualifiedName());
        page.append(
                "\n\nGenerated from the help texts. See also the [common options](../cli.md#common-options) and [exit codes](../cli.md#exit-codes).\n");
        appendUsage(page, command);
        return page.toString();
    }

    private static void appendUsage(StringBuilder page, CommandLine command) {
        String usage =
                command.setUsageHelpAutoWidth(false)
                        .setUsageHelpWidth(100)
                        .getUsageMessage(Ansi.OFF);
        page.append("\n```\n");
        usage.lines().forEach(line -> page.append(line.stripTrailing()).append('\n'));
        page.append("```\n");
        for (CommandLine child : new LinkedHashSet<>(command.getSubcommands().values())) {
            if (!child.getCommandSpec().usageMessage().hidden()) {
                page.append("\n## ").append(child.getCommandSpec().qualifiedName()).append('\n');
                appendUsage(page, child);
            }
        }
    }
}
