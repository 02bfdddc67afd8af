package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay rocketmq pending`
@Command(
        name = "pending",
        description = "Lists a topic's delayed messages, or its half messages.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq pending orders --half"})
final class ListPendingMessagesCommand extends RocketMqCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic, by its RocketMQ name.")
    private String topic = "";

    @Option(names = "--half", description = "Lists the half messages of open transactions.")
    private boolean half;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Max number of messages (default: 100).")
    private int limit = 100;

    @Override
    protected int run(AdminClient client) {
        showMessages(
                client,
                topicPath(topic) + "/pending?half=" + half + "&",
                limit,
                "state",
                "dueMs",
                "checks");
        return ExitCode.OK;
    }
}
