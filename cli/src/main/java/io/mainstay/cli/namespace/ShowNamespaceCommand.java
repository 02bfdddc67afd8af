package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// `mainstay namespace show`
@Command(
        name = "show",
        description = "Shows the usage and the quotas of a namespace.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay namespace show shop"})
final class ShowNamespaceCommand extends AdminCommand {

    @Parameters(paramLabel = "NAMESPACE", description = "Name of the namespace.")
    private String name = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(NamespaceCli.path(name));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        Object usage = CliJson.member(response, "usage");
        Object quotas = CliJson.member(response, "quotas");
        Set<String> kinds = new TreeSet<>();
        for (String field : List.of("usage", "quotas")) {
            if (CliJson.member(response, field) instanceof Map<?, ?> counts) {
                counts.keySet().forEach(kind -> kinds.add(String.valueOf(kind)));
            }
        }
        TextTable table = new TextTable("kind", "used", "quota");
        kinds.forEach(
                kind -> table.row(kind, CliJson.member(usage, kind), CliJson.member(quotas, kind)));
        return table;
    }
}
