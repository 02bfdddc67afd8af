package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// `mainstay route create`
@Command(
        name = "create",
        description =
                "Creates a route, or replaces the one with the same id entirely: omitted predicates, filters and options are not kept. Predicates and filters use Spring Cloud Gateway syntax.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay route create orders lb://orders --when Path=/orders/**",
            "  mainstay route create old http://localhost:9001 --when Path=/old/** --do StripPrefix=1"
        })
final class CreateRouteCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "ROUTE", description = "Id of the route.")
    private String route = "";

    @Parameters(
            index = "1",
            paramLabel = "URI",
            description = "Upstream: http://host:port, or lb://service for a registered service.")
    private String uri = "";

    @Option(
            names = "--when",
            paramLabel = "PREDICATE",
            description = "A predicate; may be repeated, and all must match.")
    private List<String> predicates = new ArrayList<>();

    @Option(
            names = "--do",
            paramLabel = "FILTER",
            description = "A filter for the request or response; may be repeated.")
    private List<String> filters = new ArrayList<>();

    @Option(
            names = "--order",
            paramLabel = "N",
            description = "Match order, lowest first (default 0).")
    private int order;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Route metadata, such as response-timeout=5s.")
    private Map<String, String> metadata = new TreeMap<>();

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("uri", uri);
        body.put("order", order);
        body.put("predicates", predicates);
        body.put("filters", filters);
        body.put("metadata", metadata);
        Object response = client.put("/gateway/routes/" + AdminClient.encodeSegment(route), body);
        printResult(response, RouteChangeSummary.format(response));
        return ExitCode.OK;
    }
}
