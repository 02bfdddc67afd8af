package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay route rollback`
@Command(
        name = "rollback",
        description =
                "Rolls the routes back to a revision from 'mainstay route history'. The rollback is a change like any other and can be undone.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay route rollback 412"})
final class RollbackRoutesCommand extends AdminCommand {

    @Parameters(paramLabel = "REVISION", description = "Revision to restore.")
    private long revision;

    @Override
    protected int run(AdminClient client) {
        Object response = client.post("/gateway/versions/" + revision, null);
        printResult(response, RouteChangeSummary.format(response));
        return ExitCode.OK;
    }
}
