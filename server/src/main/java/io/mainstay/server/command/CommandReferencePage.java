package io.mainstay.server.command;

import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

import java.util.LinkedHashSet;

/// Generates the Markdown reference page of all commands from their help texts.
public final class CommandReferencePage {

    private CommandReferencePage() {}

    public static String render(CommandLine root) {
        StringBuilder page =
                new StringBuilder(
                        """
                        # Commands

                        Generated from the help texts of the commands; a test keeps it up to date. `demo`, `test` and `bench` belong to the
                        script `./mainstay` and have their own `--help`.
                        """);
        add(page, root);
        return page.toString();
    }

    private static void add(StringBuilder page, CommandLine command) {
        String usage =
                command.setUsageHelpAutoWidth(false)
                        .setUsageHelpWidth(100)
                        .getUsageMessage(Ansi.OFF);
        page.append("\n## ").append(command.getCommandSpec().qualifiedName()).append("\n\n```\n");
        usage.lines().forEach(line -> page.append(line.stripTrailing()).append('\n'));
        page.append("```\n");
        for (CommandLine child : new LinkedHashSet<>(command.getSubcommands().values())) {
            if (!child.getCommandSpec().usageMessage().hidden()) {
                add(page, child);
            }
        }
    }
}
