package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Map;

/// `mainstay transaction stop`
@Command(
        name = "stop",
        description =
                "Ends a transaction as failed and calls nobody any more: what its branches have done stays.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay transaction stop order-4711 --reason \"settled by hand\" --yes"})
final class StopTransactionCommand extends TransactionOperationCommand {

    @Option(
            names = {"-y", "--yes"},
            description = "Does not ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "What its branches have done stays, and nobody is called any more. Stop it?");
        return operate(client, "stop", Map.of());
    }
}
