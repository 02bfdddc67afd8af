package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay transaction skip`
@Command(
        name = "skip",
        description =
                "Takes a call that a branch does not answer for done, because somebody has done it by hand. The others go on.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay transaction skip order-4711 02 --reason \"refunded in cash\""})
final class SkipBranchCommand extends TransactionOperationCommand {

    @Parameters(index = "1", paramLabel = "BRANCH", description = "The branch's id.")
    private String branch = "";

    @Override
    protected int run(AdminClient client) {
        return operate(client, "skip", Map.of("branch", branch));
    }
}
