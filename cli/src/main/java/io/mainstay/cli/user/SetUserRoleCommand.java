package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay user role`
@Command(
        name = "role",
        description = "Changes the role of a user. The password and tokens stay valid.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user role ann operator --user root",
            "",
            "ADMIN: full access. OPERATOR: everything except users. VIEWER: reads data, but no secrets. MONITOR: reads status and metrics.",
            "SERVICE: for applications; registers and reads on the Eureka listener, with no access to the admin API.",
            "CLIENT: messaging only."
        })
final class SetUserRoleCommand extends UserAdminCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "ROLE", description = "${COMPLETION-CANDIDATES}.")
    private UserRole role = UserRole.VIEWER;

    @Override
    protected int run(AdminClient client) {
        // Check that the user exists: the PUT alone would try to create one.
        client.get(userPath(name));
        printResult(
                client.put(userPath(name), Map.of("role", role.name())),
                name + " now has the role " + role);
        return ExitCode.OK;
    }
}
