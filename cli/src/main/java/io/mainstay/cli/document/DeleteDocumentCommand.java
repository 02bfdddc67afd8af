package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay document delete`
@Command(
        name = "delete",
        description =
                "Deletes a document with its gray versions. Its history stays, so a rollback can restore it.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document delete orders.yaml --yes"})
final class DeleteDocumentCommand extends DocumentAdminCommand {
    @Option(
            names = {"-y", "--yes"},
            description = "Does not ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "Delete document " + document() + "?");
        return printChange(client.delete(path()), null);
    }
}
