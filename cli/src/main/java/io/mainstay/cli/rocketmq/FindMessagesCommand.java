package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Instant;

/// `mainstay rocketmq find`
@Command(
        name = "find",
        description = "Finds messages by key or by id, newest first.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq find orders order-1042"})
final class FindMessagesCommand extends RocketMqCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic, by its RocketMQ name.")
    private String topic = "";

    @Parameters(
            index = "1",
            paramLabel = "KEY",
            description = "A key, a message id or an offset message id.")
    private String key = "";

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description =
                    "Searches backward from a time such as 2026-12-24T18:00:00Z (default: now).")
    private @Nullable Instant until;

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.get(
                        topicPath(topic)
                                + "/messages?key="
                                + AdminClient.encodeSegment(key)
                                + (until == null ? "" : "&untilMs=" + until.toEpochMilli()));
        show(
                response,
                () -> messageTable(CliJson.list(response, "items"), "queue", "offset", "body"));
        if (CliJson.member(response, "searchedToMs") instanceof Number reached) {
            err().println(
                            "the search stopped at its limit; continue with --until "
                                    + Instant.ofEpochMilli(reached.longValue()));
        }
        return ExitCode.OK;
    }
}
