package io.mainstay.cli.transactions;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay transaction`
@Command(
        name = "transaction",
        description = "Inspects distributed transactions, and repairs stalled ones.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay transaction list --parked",
            "  mainstay transaction show order-4711",
            "  mainstay transaction retry --all"
        })
@Subcommands({
    ListTransactionsCommand.class,
    ShowTransactionCommand.class,
    RetryTransactionCommand.class,
    CompensateTransactionCommand.class,
    ResolveTransactionsCommand.class,
    SkipBranchCommand.class,
    StopTransactionCommand.class,
    ListDiscrepanciesCommand.class
})
public final class TransactionCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
