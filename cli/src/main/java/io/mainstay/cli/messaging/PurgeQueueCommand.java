package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.QuantityFormatter;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay queue purge`
@Command(
        name = "purge",
        description = "Purges the ready messages of a queue. Unacked messages are not affected.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay queue purge orders --yes"})
final class PurgeQueueCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    private String queue = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This purges the ready messages of queue " + queue + ".");
        Object response = client.post(path("queues", queue, "purge"), null);
        printResult(
                response,
                "purged "
                        + QuantityFormatter.plural(response, "messages", "message")
                        + " from "
                        + queue);
        return ExitCode.OK;
    }
}
