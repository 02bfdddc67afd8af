package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Command;

import java.util.Map;

/// `mainstay transaction compensate`
@Command(
        name = "compensate",
        description = "Rolls back an undecided transaction, or compensates a running saga.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay transaction compensate order-4711 --reason \"customer called\""})
final class CompensateTransactionCommand extends TransactionOperationCommand {

    @Override
    protected int run(AdminClient client) {
        return operate(client, "compensate", Map.of());
    }
}
