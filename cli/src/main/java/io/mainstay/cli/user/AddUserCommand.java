package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.access.LockoutWarnings;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay user add`
@Command(
        name = "add",
        description =
                "Adds a user. The first one is an ADMIN. A user who is not a CLIENT closes the whole node to everybody else, but for ports that 'mainstay access open' names; which clients that turns away is said, and asked on a terminal.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user add root                                the first user",
            "  mainstay user add orders --role service --user root   for an application",
            "  mainstay user add shop --role service --namespace team-a --user root",
            "  MAINSTAY_NEW_PASSWORD=... mainstay user add ann --role viewer --user root",
            "",
            "The password is random and printed once, or that of MAINSTAY_NEW_PASSWORD, or asked for with --prompt."
        })
final class AddUserCommand extends UserAdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the new user.")
    private String name = "";

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "${COMPLETION-CANDIDATES}; the first user is an ADMIN.")
    private @Nullable UserRole role;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description =
                    "Binds the user to this namespace; give it again for more. Without it the user reaches all.")
    private List<String> namespaces = List.of();

    @Option(names = "--yes", description = "Does not ask whether clients may be turned away.")
    private boolean yes;

    @Mixin private NewPasswordOptions password = new NewPasswordOptions();

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>();
        if (role != null) {
            body.put("role", role.name());
        }
        if (!namespaces.isEmpty()) {
            body.put("namespaces", namespaces);
        }
        String chosen = password.read(name);
        if (chosen != null) {
            body.put("password", chosen);
        } else {
            rejectQuiet("random password", ": set MAINSTAY_NEW_PASSWORD");
        }
        if (role != UserRole.CLIENT) {
            warnOrConfirm(yes, LockoutWarnings.forNewUser(client));
        }
        Object response = client.create(userPath(name), body);
        printResult(
                response,
                "added "
                        + name
                        + " as "
                        + TextTable.text(CliJson.member(response, "role"))
                        + namespaceSuffix(namespaces)
                        + secretLine(response, "password", "Password")
                        + authenticationNotice(response));
        return ExitCode.OK;
    }

    private String authenticationNotice(@Nullable Object response) {
        return !CliJson.list(response, "closed").isEmpty()
                ? "\nFrom now on the node wants credentials on "
                        + TextTable.text(CliJson.member(response, "closed"))
                        + " and for messaging: --user "
                        + name
                        + " with MAINSTAY_PASSWORD here,\nhttp://NAME:PASSWORD@host:8761/eureka in Eureka clients (add a user with --role service for them)."
                : "";
    }
}
