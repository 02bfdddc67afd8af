package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay user update`
@Command(
        name = "update",
        description =
                "Changes the role, namespaces or home of a user. Everything else stays as it is; 'mainstay user password' changes the password.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user update ann --role operator --user root",
            "  mainstay user update shop --namespace team-a --namespace team-b --user root"
        })
final class UpdateUserCommand extends UserAdminCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
    private String name = "";

    @Option(names = "--role", paramLabel = "ROLE", description = "${COMPLETION-CANDIDATES}.")
    private @Nullable UserRole role;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description =
                    "Restricts the user to this namespace; may be repeated. Replaces the previous list.")
    private List<String> namespaces = List.of();

    @Option(names = "--all-namespaces", description = "Removes the restriction to namespaces.")
    private boolean allNamespaces;

    @Option(
            names = "--home",
            paramLabel = "NAMESPACE",
            description =
                    "The namespace in which the user's clients work; created if it is missing. No data moves, and the user's connections are closed.")
    private @Nullable String home;

    @Override
    protected int run(AdminClient client) {
        if (allNamespaces && !namespaces.isEmpty()) {
            throw new CliException(
                    ExitCode.USAGE, "specify either --namespace or --all-namespaces");
        }
        Map<String, Object> body = new LinkedHashMap<>();
        if (role != null) {
            body.put("role", role.name());
        }
        if (allNamespaces || !namespaces.isEmpty()) {
            body.put("namespaces", namespaces);
        }
        if (home != null) {
            body.put("home", home);
        }
        if (body.isEmpty()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "nothing to update: specify --role, --home, --namespace or --all-namespaces");
        }
        printResult(
                ConditionalWriter.of(client, userPath(name)).update(_ -> body), "updated " + name);
        return ExitCode.OK;
    }
}
