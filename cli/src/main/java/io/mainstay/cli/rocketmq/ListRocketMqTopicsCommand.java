package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay rocketmq topics`
@Command(
        name = "topics",
        description = "Lists the topics with their numbers of delayed and half messages.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq topics"})
final class ListRocketMqTopicsCommand extends RocketMqCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/rocketmq/topics");
        show(
                response,
                () ->
                        table(
                                CliJson.list(response, "items"),
                                "name",
                                "queues",
                                "delayed",
                                "half",
                                "unresolved"));
        return ExitCode.OK;
    }
}
