package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay vhost list`
@Command(
        name = "list",
        description = "Lists the virtual hosts.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost list"})
final class ListVhostsCommand extends MessagingAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/messaging/vhosts");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("virtual host", "description", "queues", "exchanges");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "name"),
                    CliJson.member(item, "description"),
                    CliJson.member(item, "queues"),
                    CliJson.member(item, "exchanges"));
        }
        return table;
    }
}
