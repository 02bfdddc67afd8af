package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay rocketmq dead-letters`
@Command(
        name = "dead-letters",
        description = "Lists a consumer group's dead letters, oldest first.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq dead-letters billing"})
final class ListDeadLettersCommand extends RocketMqCommand {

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
                groupPath(group) + "/dead-letters?",
                limit,
                "properties.RETRY_TOPIC",
                "retries");
        return ExitCode.OK;
    }
}
