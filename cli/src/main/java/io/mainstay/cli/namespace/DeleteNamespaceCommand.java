package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay namespace delete`
@Command(
        name = "delete",
        description = "Deletes a namespace that has no data and is no user's home.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay namespace delete shop"})
final class DeleteNamespaceCommand extends AdminCommand {

    @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace.")
    private String name = "";

    @Override
    protected int run(AdminClient client) {
        printResult(client.delete(NamespaceCli.path(name)), "deleted namespace " + name);
        return ExitCode.OK;
    }
}
