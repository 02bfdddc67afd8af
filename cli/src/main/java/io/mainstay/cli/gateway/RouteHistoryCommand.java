package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.TimestampFormatter;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay route history`
@Command(
        name = "history",
        description = "Lists recent route changes, newest first.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay route history"})
final class RouteHistoryCommand extends AdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/gateway/versions");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("revision", "at", "by", "change", "routes");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "revision"),
                    CliJson.member(item, "atMs") instanceof Number ms
                            ? TimestampFormatter.format(ms.longValue())
                            : null,
                    CliJson.member(item, "by"),
                    CliJson.member(item, "what"),
                    CliJson.member(item, "routes"));
        }
        return table;
    }
}
