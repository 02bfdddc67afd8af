package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.Collections;

/// `mainstay rocketmq progress`
@Command(
        name = "progress",
        description = "Shows a consumer group's offsets, members and subscriptions.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq progress billing"})
final class ShowProgressCommand extends RocketMqCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = "The consumer group.")
    private String group = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(groupPath(group));
        show(
                response,
                () ->
                        RocketMqCli.groups()
                                .table(
                                        Collections.singletonList(
                                                CliJson.member(response, "summary"))));
        printSection(
                table(CliJson.list(response, "queues"), "topic", "queue", "offset", "end", "lag"));
        printSection(
                table(
                        CliJson.list(response, "consumers"),
                        "clientId",
                        "address",
                        "kind",
                        "subscriptions"));
        return ExitCode.OK;
    }
}
