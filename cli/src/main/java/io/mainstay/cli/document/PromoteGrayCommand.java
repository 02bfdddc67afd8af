package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay document promote`
@Command(
        name = "promote",
        description =
                "Makes a gray version the main version. On a terminal, shows the diff and asks first.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document promote orders.yaml"})
final class PromoteGrayCommand extends DocumentAdminCommand {
    @Option(
            names = "--gray",
            paramLabel = "GRAY",
            description = "Name of the gray version (default: ${DEFAULT-VALUE}).")
    private String gray = DEFAULT_GRAY;

    @Option(
            names = {"-y", "--yes"},
            description = "Does not ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        Object revision = CliJson.member(currentVersion(client, gray), "revision");
        Object diff = diffFromMain(client, revision);
        review(yes, diff, "Promote?");
        long newer =
                Math.max(
                        Long.parseLong(String.valueOf(revision)),
                        Long.parseLong(String.valueOf(CliJson.member(diff, "from"))));
        return printChange(
                client.post(
                        path()
                                + "/gray/"
                                + AdminClient.encodeSegment(gray)
                                + "/promote?ifRevision="
                                + newer,
                        null),
                null);
    }
}
