package io.mainstay.cli.gateway;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.CellFormat;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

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
public final class RouteCli extends CommandGroup {

    private static final Resource ROUTE =
            Resource.keyed(
                    "route {id}",
                    "/gateway/routes",
                    Scope.NAMESPACE,
                    new Key("ROUTE", "id", "Id of the route."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                list(),
                show(),
                Subcommand.of(ImportRoutesCommand.class),
                Subcommand.of(CreateRouteCommand.class),
                Subcommand.of(UpdateRouteCommand.class),
                delete(),
                Subcommand.of(ExplainRouteCommand.class),
                history(),
                Subcommand.of(RollbackRoutesCommand.class));
    }

    private static Subcommand list() {
        return ROUTE.list(
                        "Lists the routes in match order, with request counts, errors and latency on this node since it started.",
                        "route list",
                        "route=id",
                        "uri",
                        "predicates",
                        "requests",
                        "4xx=clientErrors",
                        "5xx=serverErrors",
                        "median ms=medianMs",
                        "p99 ms=p99Ms")
                .example("route list --watch");
    }

    private static Subcommand show() {
        return ROUTE.show(
                        "Shows a route with its filters, timeouts and worst-case request duration (0: unbounded).",
                        "route show orders")
                // The structured clauses repeat `predicates` and `filters`.
                .omitting(RouteClauses.PREDICATES, RouteClauses.FILTERS);
    }

    private static Subcommand delete() {
        return ROUTE.delete(
                        "Deletes a route. Requests in flight complete on the old route.",
                        "route delete orders --yes")
                .confirming("This deletes route {id}.")
                .printing(RouteChangeSummary::format);
    }

    private static Subcommand history() {
        return Resource.at("/gateway/versions", Scope.CLUSTER)
                .list(
                        "Lists recent route changes, newest first.",
                        "route history",
                        "revision",
                        "at=atMs",
                        "by",
                        "change=what",
                        "routes")
                .formatting("atMs", CellFormat.TIME)
                .named("history");
    }
}
