package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay route explain`
@Command(
        name = "explain",
        description =
                "Shows which route would match a request, what each filter would change, and the upstream. No request is sent.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay route explain http://shop.example/orders/42 -H 'X-User: ann'"})
final class ExplainRouteCommand extends AdminCommand {

    @Parameters(paramLabel = "URL", description = "URL that the client would request.")
    private String url = "";

    @Option(
            names = {"-X", "--method"},
            paramLabel = "METHOD",
            description = "HTTP method (default GET).")
    private String method = "GET";

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME: VALUE",
            description = "A request header; may be repeated.")
    private List<String> headers = new ArrayList<>();

    @Override
    protected int run(AdminClient client) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String header : headers) {
            int colon = header.indexOf(':');
            if (colon <= 0) {
                throw new CliException(
                        ExitCode.USAGE, "--header is '" + header + "', allowed: 'Name: value'");
            }
            fields.put(header.substring(0, colon).strip(), header.substring(colon + 1).strip());
        }
        Object response =
                client.post(
                        "/gateway/explain",
                        Map.of("method", method, "url", url, "headers", fields));
        show(response, () -> table(response));
        return "".equals(CliJson.member(response, "route")) ? ExitCode.NOT_FOUND : ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("request", "");
        for (Object skipped : CliJson.list(response, "passedOver")) {
            table.row(
                    "skipped " + CliJson.member(skipped, "route"),
                    "does not match " + CliJson.member(skipped, "missing"));
        }
        Object route = CliJson.member(response, "route");
        table.row("route", "".equals(route) ? "no route matches: 404" : route);
        if (CliJson.member(response, "variables") instanceof Map<?, ?> variables
                && !variables.isEmpty()) {
            table.row("captured", variables);
        }
        for (Object step : CliJson.list(response, "filters")) {
            List<?> changes = CliJson.list(step, "changes");
            table.row(
                    CliJson.member(step, "filter"),
                    changes.isEmpty() ? "does not change the request" : changes.getFirst());
            changes.stream().skip(1).forEach(change -> table.row(" ", change));
        }
        if (!"".equals(route)) {
            Object target = CliJson.member(response, "target");
            table.row(
                    "".equals(target) ? "response" : "upstream",
                    "".equals(target) ? CliJson.member(response, "answer") : target);
            Object maxDurationMs = CliJson.member(response, "longestMs");
            table.row(
                    "max duration",
                    maxDurationMs instanceof Number ms && ms.longValue() > 0
                            ? ms + " ms until the response starts"
                            : "unbounded: set response-timeout");
            CliJson.list(response, "longest").forEach(part -> table.row(" ", part));
        }
        return table;
    }
}
