package io.mainstay.cli.job;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `mainstay job delete`
@Command(
        name = "delete",
        description = "Removes a job. A run in progress continues.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay job delete nightly-report"})
final class RemoveJobCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "JOB", description = "Name of the job.")
    private String name = "";

    @Override
    protected int run(AdminClient client) {
        printResult(
                client.delete("/jobs/" + AdminClient.encodeSegment(name)),
                "job " + name + " removed");
        return ExitCode.OK;
    }
}
