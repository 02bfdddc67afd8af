package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay transaction skip`
@Command(
        name = "skip",
        description =
                "Marks the call of an unresponsive branch as done, after it was carried out manually. The other branches continue.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay transaction skip order-4711 02 --reason \"refunded in cash\""})
final class SkipBranchCommand extends TransactionOperationCommand {

    @Parameters(index = "1", paramLabel = "BRANCH", description = "Id of the branch.")
    private String branch = "";

    @Override
    protected int run(AdminClient client) {
        return operate(client, "skip", Map.of("branch", branch));
    }
}
