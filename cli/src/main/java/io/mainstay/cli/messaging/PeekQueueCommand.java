package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay peek`
@Command(
        name = "peek",
        description =
                "Shows the next messages of a queue without consuming them. They are not marked as redelivered or withheld from consumers.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay peek orders", "  mainstay peek orders --count 10 -o json"})
final class PeekQueueCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    private String queue = "";

    @Option(
            names = {"-n", "--count", "--limit"},
            paramLabel = "N",
            description = "Max number of messages, 1 to 100 (default: 1).")
    private int count = 1;

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(path("queues", queue, "messages") + "&count=" + count);
        show(response, () -> MessageTable.of(response));
        return ExitCode.OK;
    }
}
