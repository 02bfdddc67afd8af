package io.mainstay.cli.access;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;

import java.util.Map;

/// `mainstay access show`
@Command(
        name = "show",
        description =
                "Shows which listeners require authentication, the networks that they are open to, and which clients connect without credentials.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay access show", "  mainstay access show -o json"})
final class ShowAccessCommand extends AdminCommand {

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(LockoutWarnings.ACCESS_PATH);
        show(response, () -> table(response));
        printWarnings(response);
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("port", "open to", "unauthenticated clients");
        if (CliJson.member(response, "openTo") instanceof Map<?, ?> openTo) {
            openTo.forEach(
                    (port, audience) ->
                            table.row(
                                    port,
                                    audience,
                                    LockoutWarnings.clientNames(
                                            response,
                                            one -> port.equals(CliJson.member(one, "port")))));
        }
        for (Object rule : CliJson.list(response, "networks")) {
            table.row(
                    CliJson.member(rule, "port"),
                    "%s as %s in namespace %s"
                            .formatted(
                                    CliJson.member(rule, "network"),
                                    CliJson.member(rule, "role"),
                                    CliJson.member(rule, "namespace")),
                    "");
        }
        return table;
    }
}
