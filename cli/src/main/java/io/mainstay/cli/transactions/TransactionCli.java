package io.mainstay.cli.transactions;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay transaction`
@Command(
        name = "transaction",
        description = "Inspects distributed transactions, and repairs stalled ones.",
        subcommands = {
            ListTransactionsCommand.class,
            ShowTransactionCommand.class,
            RetryTransactionCommand.class,
            CompensateTransactionCommand.class,
            SkipBranchCommand.class,
            StopTransactionCommand.class,
            ListDiscrepanciesCommand.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay transaction list --parked",
            "  mainstay transaction show order-4711",
            "  mainstay transaction retry --all"
        })
public final class TransactionCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
