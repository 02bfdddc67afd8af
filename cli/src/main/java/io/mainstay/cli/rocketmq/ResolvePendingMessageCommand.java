package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay rocketmq resolve`
@Command(
        name = "resolve",
        description = "Decides on a half message or a delayed message, in place of its producer.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq resolve orders 4000020000000001 commit --yes"})
final class ResolvePendingMessageCommand extends RocketMqCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic, by its RocketMQ name.")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "ID", description = "The id in 'rocketmq pending'.")
    private String id = "";

    @Parameters(
            index = "2",
            paramLabel = "ACTION",
            description =
                    "For a half message: commit, rollback, or check to ask its producers again. For a delayed one: deliver or cancel.")
    private String action = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This applies '" + action + "' to message " + id + ".");
        printResult(
                client.post(
                        topicPath(topic)
                                + "/pending/"
                                + AdminClient.encodeSegment(id)
                                + "/"
                                + AdminClient.encodeSegment(action),
                        null),
                "applied '" + action + "' to message " + id);
        return ExitCode.OK;
    }
}
