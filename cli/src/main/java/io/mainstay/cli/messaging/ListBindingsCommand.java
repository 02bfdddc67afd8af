package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay binding list`
@Command(
        name = "list",
        description =
                "Lists the bindings of a virtual host, except the implicit ones of the default exchange.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay binding list"})
final class ListBindingsCommand extends MessagingAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(path("bindings"));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("source", "destination", "to exchange", "routing key");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "source"),
                    CliJson.member(item, "destination"),
                    CliJson.member(item, "toExchange"),
                    CliJson.member(item, "routingKey"));
        }
        return table;
    }
}
