package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay route update`
@Command(
        name = "update",
        description =
                "Changes a route. Omitted options are kept. Exit code 5 if it does not exist.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay route update orders --uri lb://orders-v2",
            "  mainstay route update orders --set response-timeout=5s"
        })
final class UpdateRouteCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "ROUTE", description = "Id of the route.")
    private String route = "";

    @Option(
            names = "--uri",
            paramLabel = "URI",
            description = "Upstream: http://host:port, or lb://service for a registered service.")
    private @Nullable String uri;

    @Option(
            names = "--when",
            paramLabel = "PREDICATE",
            description = "A predicate; may be repeated. Replaces all predicates of the route.")
    private List<String> predicates = new ArrayList<>();

    @Option(
            names = "--do",
            paramLabel = "FILTER",
            description = "A filter; may be repeated. Replaces all filters of the route.")
    private List<String> filters = new ArrayList<>();

    @Option(names = "--no-filters", description = "Removes all filters of the route.")
    private boolean noFilters;

    @Option(names = "--order", paramLabel = "N", description = "Match order, lowest first.")
    private @Nullable Integer order;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Adds or changes one metadata entry; may be repeated.")
    private Map<String, String> metadata = new LinkedHashMap<>();

    @Option(
            names = "--unset",
            paramLabel = "KEY",
            description = "Removes one metadata entry; may be repeated.")
    private List<String> unset = new ArrayList<>();

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected int run(AdminClient client) {
        UpdateSupport.requireAny(
                "--uri, --when, --do, --no-filters, --order, --set or --unset",
                uri,
                predicates,
                filters,
                noFilters,
                order,
                metadata,
                unset);
        if (noFilters && !filters.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "--do and --no-filters are mutually exclusive");
        }
        String path = "/gateway/routes/" + AdminClient.encodeSegment(route);
        Object current = client.get(path);
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("uri", UpdateSupport.givenOrCurrent(uri, current, "uri"));
        body.put("order", UpdateSupport.givenOrCurrent(order, current, "order"));
        body.put(
                "predicates",
                predicates.isEmpty()
                        ? RouteClauses.copy(current, RouteClauses.PREDICATES)
                        : predicates);
        body.put(
                "filters",
                filters.isEmpty() && !noFilters
                        ? RouteClauses.copy(current, RouteClauses.FILTERS)
                        : filters);
        body.put("metadata", UpdateSupport.mergeEntries(current, "metadata", metadata, unset));
        Object revision = CliJson.member(current, "revision");
        Object response = client.put(path + "?ifRevision=" + revision, body);
        printResult(response, RouteChangeSummary.format(response));
        return ExitCode.OK;
    }
}
