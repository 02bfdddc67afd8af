package io.mainstay.cli.server;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay server`
@Command(
        name = "server",
        description = "Manages saved servers: named connection profiles for nodes.",
        subcommands = {
            SaveServerCommand.class,
            ListServersCommand.class,
            UseServerCommand.class,
            RemoveServerCommand.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay server save prod --server https://10.0.0.5:8700 --user ann",
            "  mainstay status --server prod"
        })
public final class SavedServerCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
