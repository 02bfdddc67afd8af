package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay rocketmq trace`
@Command(
        name = "trace",
        description = "Shows when a message was stored, consumed, retried and dead-lettered.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq trace orders 7F0000012A3C18B4AAC2515C3F1E0000"})
final class TraceMessageCommand extends RocketMqCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic, by its RocketMQ name.")
    private String topic = "";

    @Parameters(
            index = "1",
            paramLabel = "ID",
            description = "A message id or an offset message id.")
    private String id = "";

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.get(
                        topicPath(topic) + "/messages/" + AdminClient.encodeSegment(id) + "/trace");
        show(
                response,
                () ->
                        table(
                                CliJson.list(response, "events"),
                                "timeMs",
                                "event",
                                "group",
                                "client",
                                "detail"));
        printSection(
                new TextTable("group", "position")
                        .addFlattened("", CliJson.member(response, "groups")));
        if (Boolean.FALSE.equals(CliJson.member(response, "complete"))) {
            err().println("events may be missing, because of a search limit or a permission");
        }
        return ExitCode.OK;
    }
}
