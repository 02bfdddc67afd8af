package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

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

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/gateway/routes/" + AdminClient.encodeSegment(route));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    /// Omits the structured clauses, which repeat `predicates` and `filters`.
    private static TextTable table(@Nullable Object response) {
        Map<Object, Object> fields = new LinkedHashMap<>();
        if (response instanceof Map<?, ?> all) {
            fields.putAll(all);
        }
        fields.remove(RouteClauses.PREDICATES);
        fields.remove(RouteClauses.FILTERS);
        return new TextTable("field", "value").addFlattened("", fields);
    }
}
