package io.mainstay.cli.gateway;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay route`
@Command(
        name = "route",
        description = "Manages the API gateway's routes.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay route import application.yml",
            "  mainstay route explain http://localhost:8000/orders/42"
        })
@Subcommands({
    ListRoutesCommand.class,
    ShowRouteCommand.class,
    ImportRoutesCommand.class,
    CreateRouteCommand.class,
    UpdateRouteCommand.class,
    DeleteRouteCommand.class,
    ExplainRouteCommand.class,
    RouteHistoryCommand.class,
    RollbackRoutesCommand.class
})
public final class RouteCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
