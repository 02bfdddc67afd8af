package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay rocketmq retries`
@Command(
        name = "retries",
        description = "Lists a consumer group's scheduled retries.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq retries billing"})
final class ListRetriesCommand extends RocketMqCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = "The consumer group.")
    private String group = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Max number of messages (default: 100).")
    private int limit = 100;

    @Override
    protected int run(AdminClient client) {
        showMessages(
                client,
                topicPath("%RETRY%" + group) + "/pending?",
                limit,
                "properties.RETRY_TOPIC",
                "retries",
                "dueMs");
        return ExitCode.OK;
    }
}
