package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay user token delete`
@Command(
        name = "delete",
        description = "Revokes a token. Clients that use it are rejected from then on.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user token delete deploy ci --yes --user root"})
final class RemoveTokenCommand extends UserAdminCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "Owner of the token.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "LABEL", description = "Label that identifies the token.")
    private String label = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This removes token " + label + " of user " + name + ".");
        printResult(
                client.delete(tokenPath(name, label)),
                "removed token " + label + " of user " + name);
        return ExitCode.OK;
    }
}
