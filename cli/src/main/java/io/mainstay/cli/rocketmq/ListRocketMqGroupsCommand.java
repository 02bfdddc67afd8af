package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay rocketmq groups`
@Command(
        name = "groups",
        description = "Lists the consumer groups with their lag, retries and dead letters.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq groups"})
final class ListRocketMqGroupsCommand extends RocketMqCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/rocketmq/groups");
        show(response, () -> groupTable(CliJson.list(response, "items")));
        return ExitCode.OK;
    }
}
