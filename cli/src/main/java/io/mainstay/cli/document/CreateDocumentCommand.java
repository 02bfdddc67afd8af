package io.mainstay.cli.document;

import io.mainstay.cli.Existence;

import picocli.CommandLine.Command;

/// `mainstay document create`
@Command(
        name = "create",
        description = "Publishes a new document. Exit code 6 if it exists.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document create orders.yaml --file orders.yaml"})
final class CreateDocumentCommand extends PublishDocumentCommand {
    @Override
    void checkExistence(boolean exists) {
        if (exists) {
            throw Existence.conflict("document " + document(), "document update");
        }
    }
}
