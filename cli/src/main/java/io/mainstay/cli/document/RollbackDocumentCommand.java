package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay document rollback`
@Command(
        name = "rollback",
        description =
                "Publishes a version from the history as the main version. On a terminal, shows the diff and asks first.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document rollback orders.yaml 12"})
final class RollbackDocumentCommand extends DocumentAdminCommand {
    @Parameters(index = "1", paramLabel = "REVISION", description = "The version to restore.")
    private long revision;

    @Option(
            names = {"-y", "--yes"},
            description = "Does not ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        Object diff = diffFromMain(client, revision);
        review(yes, diff, "Roll back?");
        return printChange(
                client.post(
                        path()
                                + "/versions/"
                                + revision
                                + "?ifRevision="
                                + CliJson.member(diff, "from"),
                        null),
                null);
    }
}
