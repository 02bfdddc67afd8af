package io.mainstay.cli.document;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;

/// `mainstay document update`
@Command(
        name = "update",
        description = "Changes a document. Exit code 5 if it does not exist.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document update orders.yaml --description 'Order service'"})
final class UpdateDocumentCommand extends PublishDocumentCommand {
    @Override
    void checkExistence(boolean exists) {
        if (!exists) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "document "
                            + document()
                            + " has no such version: use 'mainstay document create'");
        }
    }
}
