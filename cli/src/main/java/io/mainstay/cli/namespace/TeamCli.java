package io.mainstay.cli.namespace;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay team`
@Command(
        name = "team",
        description = "Sets up a team with its namespace, virtual host and application user.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay team create shop"})
@Subcommands({CreateTeamCommand.class, ShowTeamCommand.class})
public final class TeamCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
