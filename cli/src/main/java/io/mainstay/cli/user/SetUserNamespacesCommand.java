package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/// `mainstay user namespaces`
@Command(
        name = "namespaces",
        description =
                "Restricts a user to the given namespaces, replacing the previous list. Takes effect immediately.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user namespaces shop team-a team-b --user root",
            "  mainstay user namespaces shop --all --user root",
            "",
            "A restricted user has permissions only in these namespaces. An ADMIN cannot be restricted."
        })
final class SetUserNamespacesCommand extends UserAdminCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "NAMESPACE",
            description = "Allowed namespaces, at most 32.")
    private List<String> namespaces = List.of();

    @Option(
            names = "--all",
            description = "Removes the restriction: the user can access all namespaces.")
    private boolean all;

    @Override
    protected int run(AdminClient client) {
        if (all == !namespaces.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "specify either namespaces or --all");
        }
        // Check that the user exists: the PUT alone would try to create one.
        client.get(userPath(name));
        printResult(
                client.put(userPath(name), Map.of("namespaces", namespaces)),
                all
                        ? name + " can now access all namespaces"
                        : name + " is now restricted to " + String.join(", ", namespaces));
        return ExitCode.OK;
    }
}
