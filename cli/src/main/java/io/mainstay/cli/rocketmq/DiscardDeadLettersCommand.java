package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay rocketmq discard`
@Command(
        name = "discard",
        description = "Deletes all dead letters of a consumer group.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq discard billing --yes"})
final class DiscardDeadLettersCommand extends RocketMqCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = "The consumer group.")
    private String group = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This deletes all dead letters of group " + group + ".");
        Object response = client.delete(groupPath(group) + "/dead-letters");
        printResult(response, "deleted " + number(response, "messages") + " dead letters");
        return ExitCode.OK;
    }
}
