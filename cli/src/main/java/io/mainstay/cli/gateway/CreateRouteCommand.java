package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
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
                "Makes a route, or takes the place of the one with its id. Predicates and filters are written as in Spring Cloud Gateway.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay route create orders lb://orders --when Path=/orders/**",
            "  mainstay route create old http://localhost:9001 --when Path=/old/** --do StripPrefix=1"
        })
final class CreateRouteCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "ROUTE", description = "Its id.")
    private String route = "";

    @Parameters(
            index = "1",
            paramLabel = "URI",
            description =
                    "Where it leads: http://host:port, or lb://service for what is registered.")
    private String uri = "";

    @Option(
            names = "--when",
            paramLabel = "PREDICATE",
            description = "What a request must be like; all given must hold.")
    private List<String> predicates = new ArrayList<>();

    @Option(names = "--do", paramLabel = "FILTER", description = "What is changed on the way.")
    private List<String> filters = new ArrayList<>();

    @Option(
            names = "--order",
            paramLabel = "N",
            description = "The lowest is asked first (default 0).")
    private int order;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Metadata, as response-timeout=5s.")
    private Map<String, String> metadata = new TreeMap<>();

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
