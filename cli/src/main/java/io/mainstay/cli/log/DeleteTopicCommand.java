package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay topic delete`
@Command(
        name = "delete",
        description = "Deletes a topic with all its records.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay topic delete orders --yes"})
final class DeleteTopicCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String name = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This deletes topic " + name + " with all its records.");
        printResult(
                client.delete("/messaging/topics/" + AdminClient.encodeSegment(name)),
                "deleted topic " + name);
        return ExitCode.OK;
    }
}
