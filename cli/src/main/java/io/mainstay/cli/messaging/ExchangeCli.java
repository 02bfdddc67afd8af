package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay exchange`
@Command(
        name = "exchange",
        description = "Manages exchanges, which route messages to queues.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay exchange list"})
@Subcommands({
    ListExchangesCommand.class,
    ShowExchangeCommand.class,
    CreateExchangeCommand.class,
    UpdateExchangeCommand.class,
    DeleteExchangeCommand.class
})
public final class ExchangeCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
