package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay document end-gray`
@Command(
        name = "end-gray",
        description = "Removes a gray version, so that its clients return to the main version.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document end-gray orders.yaml"})
final class EndGrayCommand extends DocumentAdminCommand {
    @Option(
            names = "--gray",
            paramLabel = "GRAY",
            description = "Name of the gray version (default: ${DEFAULT-VALUE}).")
    private String gray = DEFAULT_GRAY;

    @Override
    protected int run(AdminClient client) {
        return printChange(
                client.delete(path() + "/gray/" + AdminClient.encodeSegment(gray)), gray);
    }
}
