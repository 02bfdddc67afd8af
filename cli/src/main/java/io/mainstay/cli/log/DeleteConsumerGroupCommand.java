package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay group delete`
@Command(
        name = "delete",
        description =
                "Deletes a consumer group with its committed offsets. Exit code 6 if it has active members.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay group delete billing --yes"})
final class DeleteConsumerGroupCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the consumer group.")
    private String name = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This deletes consumer group " + name + " with its committed offsets.");
        printResult(
                client.delete("/messaging/groups/" + AdminClient.encodeSegment(name)),
                "deleted consumer group " + name);
        return ExitCode.OK;
    }
}
