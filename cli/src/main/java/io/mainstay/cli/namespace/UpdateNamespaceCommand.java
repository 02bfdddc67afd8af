package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay namespace update`
@Command(
        name = "update",
        description =
                "Changes quotas of a namespace. Omitted quotas are kept, and a lower quota deletes nothing.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay namespace update shop --quota partitions=200 --quota jobs=none"})
final class UpdateNamespaceCommand extends AdminCommand {

    @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace.")
    private String name = "";

    @Mixin private QuotaOptions quotas = new QuotaOptions();

    @Override
    protected int run(AdminClient client) {
        if (quotas.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "nothing to update: specify --quota");
        }
        Map<String, Object> body = quotas.body();
        // The node merges the quotas.
        String path = NamespaceCli.path(name);
        Object response =
                ConditionalWriter.inAnyVersion(client, path, () -> client.get(path))
                        .update(_ -> body);
        printResult(response, "updated namespace " + name);
        return ExitCode.OK;
    }
}
