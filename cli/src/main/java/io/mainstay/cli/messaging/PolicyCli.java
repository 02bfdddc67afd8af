package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay policy`
@Command(
        name = "policy",
        description = "Manages policies for queues and exchanges.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay policy list"})
@Subcommands({
    ListPoliciesCommand.class,
    ShowPolicyCommand.class,
    CreatePolicyCommand.class,
    UpdatePolicyCommand.class,
    DeletePolicyCommand.class
})
public final class PolicyCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
