package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay route show`
@Command(
        name = "show",
        description =
                "Shows a route with its filters, timeouts and worst-case request duration (0: unbounded).",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay route show orders"})
final class ShowRouteCommand extends AdminCommand {

    @Parameters(paramLabel = "ROUTE", description = "Id of the route.")
    private String route = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/gateway/routes/" + AdminClient.encodeSegment(route));
        show(response, () -> new TextTable("field", "value").addFlattened("", response));
        return ExitCode.OK;
    }
}
