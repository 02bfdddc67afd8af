package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay jms`
@Command(
        name = "jms",
        description = "Manages durable JMS subscriptions, scheduled messages and XA branches.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay jms subscription list"})
@Subcommands({DurableSubscriptionCli.class, ScheduledMessageCli.class, XaBranchCli.class})
public final class JmsCli {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
