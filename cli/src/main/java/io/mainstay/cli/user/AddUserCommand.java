package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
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

/// `mainstay user create`
@Command(
        name = "create",
        description =
                "Adds a user. The first user is an ADMIN. Any role except CLIENT turns on authentication for all listeners, except those opened with 'mainstay access open'. Lists the clients that will be rejected, and prompts for confirmation on a terminal.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user create root                             the first user",
            "  mainstay user create orders --role service --user root  for an application",
            "  mainstay user create shop --role service --namespace team-a --home team-a --user root",
            "  MAINSTAY_NEW_PASSWORD=... mainstay user create ann --role viewer --user root",
            "",
            "The password comes from --prompt or MAINSTAY_NEW_PASSWORD. Otherwise a random one is generated and printed once."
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
                    "Restricts the user to this namespace; may be repeated (default: all namespaces).")
    private List<String> namespaces = List.of();

    @Option(
            names = "--home",
            paramLabel = "NAMESPACE",
            description =
                    "The namespace in which the user's clients work; created if it is missing (default: default).")
    private @Nullable String home;

    @Option(
            names = "--yes",
            description = "Skips the confirmation prompt about clients that will be rejected.")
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
        if (home != null) {
            body.put("home", home);
        }
        String chosen = password.read(name);
        if (chosen != null) {
            body.put("password", chosen);
        } else {
            rejectQuiet("random password", ": set MAINSTAY_NEW_PASSWORD");
        }
        LockoutWarnings.Lockout lockout =
                role == UserRole.CLIENT
                        ? LockoutWarnings.Lockout.NONE
                        : LockoutWarnings.forNewUser(client);
        warnOrConfirm(yes, lockout.warning());
        Object response = client.create(userPath(name), body, "user " + name, "user update");
        printResult(
                response,
                "added "
                        + name
                        + " as "
                        + TextTable.text(CliJson.member(response, "role"))
                        + namespaceSuffix(namespaces)
                        + (home == null ? "" : ", with home " + home)
                        + secretLine(response, "password", "Password")
                        + authenticationNotice(response, lockout.ports())
                        + networkNotice(lockout)
                        + listenerNotice(lockout));
        return ExitCode.OK;
    }

    private String authenticationNotice(@Nullable Object response, List<String> closing) {
        // The response names only the listeners that can be opened again.
        List<?> closed = CliJson.list(response, "closed");
        return !closed.isEmpty()
                ? "\nAuthentication is now required on "
                        + TextTable.text(closing.isEmpty() ? closed : String.join(", ", closing))
                        + ". Use --user "
                        + name
                        + " with MAINSTAY_PASSWORD in the CLI,\nand http://NAME:PASSWORD@host:8761/eureka in Eureka clients (add a user with --role service for them)."
                : "";
    }

    private static String networkNotice(LockoutWarnings.Lockout lockout) {
        return lockout.openNetworks().isEmpty() || lockout.ports().isEmpty()
                ? ""
                : "\nThese networks still need no credentials: "
                        + lockout.openNetworks()
                        + ". 'mainstay access close' closes them.";
    }

    private static String listenerNotice(LockoutWarnings.Lockout lockout) {
        return lockout.withoutLogin().isEmpty() || lockout.ports().isEmpty()
                ? ""
                : "\nThese listeners still need no credentials: "
                        + String.join(", ", lockout.withoutLogin())
                        + ". See kafka.listener-security.";
    }
}
