package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `mainstay namespace create`
@Command(
        name = "create",
        description =
                "Creates a namespace. 'mainstay team create' also adds a virtual host and a user.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay namespace create shop --quota topics=50"})
final class CreateNamespaceCommand extends AdminCommand {

    @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace.")
    private String name = "";

    @Mixin private QuotaOptions quotas = new QuotaOptions();

    @Override
    protected int run(AdminClient client) {
        printResult(
                client.create(
                        NamespaceCli.path(name),
                        quotas.body(),
                        "namespace " + name,
                        "namespace update"),
                "created namespace " + name);
        return ExitCode.OK;
    }
}
