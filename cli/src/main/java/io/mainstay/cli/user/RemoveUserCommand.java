package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay user delete`
@Command(
        name = "delete",
        description =
                "Removes a user with all tokens, permissions and limits. The last ADMIN can be removed only when no other user remains.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user delete ann --yes --user root"})
final class RemoveUserCommand extends UserAdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the user.")
    private String name = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This removes user " + name + " and its tokens, permissions and limits.");
        printResult(client.delete(userPath(name)), "removed " + name);
        return ExitCode.OK;
    }
}
