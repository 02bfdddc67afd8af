package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay exchange list`
@Command(
        name = "list",
        description = "Lists the exchanges of a virtual host.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay exchange list"})
final class ListExchangesCommand extends MessagingAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(path("exchanges"));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("exchange", "type", "durable", "internal", "alternate");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "name"),
                    CliJson.member(item, "type"),
                    CliJson.member(item, "durable"),
                    CliJson.member(item, "internal"),
                    CliJson.member(item, "alternate"));
        }
        return table;
    }
}
