package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Map;

/// `mainstay transaction stop`
@Command(
        name = "stop",
        description =
                "Marks a transaction as failed and makes no further branch calls. Completed branches are not rolled back.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay transaction stop order-4711 --reason \"settled by hand\" --yes"})
final class StopTransactionCommand extends TransactionOperationCommand {

    @Option(
            names = {"-y", "--yes"},
            description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(
                yes,
                "Completed branches are not rolled back, and no further branch is called. Stop the transaction?");
        return operate(client, "stop", Map.of());
    }
}
