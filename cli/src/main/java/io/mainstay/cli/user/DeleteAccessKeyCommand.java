package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay user key delete`
@Command(
        name = "delete",
        description = "Revokes an access key. Clients that use it are rejected from then on.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user key delete orders-key --yes --user root"})
final class DeleteAccessKeyCommand extends AccessKeyCommand {

    @Parameters(
            index = "0",
            paramLabel = "KEY",
            description = "The access key, which clients send as their name.")
    private String id = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This removes access key " + id + ".");
        printResult(client.delete(keyPath(id)), "removed access key " + id);
        return ExitCode.OK;
    }
}
