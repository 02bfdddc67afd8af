package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay route delete`
@Command(
        name = "delete",
        description = "Deletes a route. Requests in flight complete on the old route.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay route delete orders --yes"})
final class DeleteRouteCommand extends AdminCommand {

    @Parameters(paramLabel = "ROUTE", description = "Id of the route.")
    private String route = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This deletes route " + route + ".");
        Object response = client.delete("/gateway/routes/" + AdminClient.encodeSegment(route));
        printResult(response, RouteChangeSummary.format(response));
        return ExitCode.OK;
    }
}
