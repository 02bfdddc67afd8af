package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay consume`
@Command(
        name = "consume",
        description =
                "Consumes messages from a queue and prints them. They are removed from the queue.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay consume orders --count 10"})
final class ConsumeCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    private String queue = "";

    @Option(
            names = {"-n", "--count", "--limit"},
            paramLabel = "N",
            description = "Max number of messages, 1 to 1000 (default: 1).")
    private int count = 1;

    @Override
    protected int run(AdminClient client) {
        Object response = client.delete(path("queues", queue, "messages") + "&count=" + count);
        show(response, () -> MessageTable.of(response));
        return ExitCode.OK;
    }
}
