package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/// `mainstay registry subscribers`
@Command(
        name = "subscribers",
        description = {
            "Lists the clients that subscribe to registry changes over the streaming protocol.",
            "Sorted by lag, highest first."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry subscribers",
            "  mainstay registry subscribers ORDER --limit 10"
        })
final class ListSubscribersCommand extends RegistryAdminCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Name of the service (default: all).")
    private String service = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "Max number of rows, 1 to 1,000 (default: 100).")
    private int limit = 100;

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(subscribersPath(service, limit));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable("subscriber", "service", "selector", "revision", "latest", "lag");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "who"),
                    CliJson.member(item, "service"),
                    selector(CliJson.member(item, "zones"), CliJson.member(item, "labels")),
                    CliJson.member(item, "revision"),
                    CliJson.member(item, "presentRevision"),
                    CliJson.member(item, "behindMs") + " ms");
        }
        return table;
    }

    private static String selector(@Nullable Object zones, @Nullable Object labels) {
        StringBuilder text = new StringBuilder();
        if (zones instanceof List<?> list && !list.isEmpty()) {
            text.append("zones=").append(TextTable.text(list));
        }
        if (labels instanceof Map<?, ?> map && !map.isEmpty()) {
            text.append(text.isEmpty() ? "" : " ").append(TextTable.text(map));
        }
        return text.toString();
    }
}
