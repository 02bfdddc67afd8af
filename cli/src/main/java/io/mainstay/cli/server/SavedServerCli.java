package io.mainstay.cli.server;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay server`
@Command(
        name = "server",
        description = "Manages saved servers: named connection profiles for nodes.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay server create prod --server https://10.0.0.5:8700 --user ann",
            "  mainstay status --server prod"
        })
@Subcommands({
    ListServersCommand.class,
    ShowServerCommand.class,
    CreateServerCommand.class,
    UpdateServerCommand.class,
    SaveServerCommand.class,
    ServerLoginCommand.class,
    ServerLogoutCommand.class,
    RemoveServerCommand.class,
    UseServerCommand.class
})
public final class SavedServerCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
