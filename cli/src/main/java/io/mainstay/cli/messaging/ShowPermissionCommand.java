package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/// `mainstay permission show`
@Command(
        name = "show",
        description =
                "Shows the permissions of a user in all virtual hosts. Requires the ADMIN role.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay permission show orders-service --user root"})
final class ShowPermissionCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
    private String name = "";

    @Override
    protected int run(AdminClient client) {
        List<?> permissions =
                CliJson.list(client.get("/messaging/permissions"), "items").stream()
                        .filter(item -> name.equals(CliJson.member(item, "user")))
                        .toList();
        if (permissions.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "user " + TextTable.text(name) + " has no permissions in any virtual host");
        }
        show(Map.of("items", permissions), () -> PermissionCli.list().table(permissions));
        return ExitCode.OK;
    }
}
