package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay policy list`
@Command(
        name = "list",
        description = "Lists the policies of a virtual host, including operator policies.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay policy list"})
final class ListPoliciesCommand extends MessagingAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(path("policies"));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("policy", "pattern", "applies to", "priority", "operator");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "name"),
                    CliJson.member(item, "pattern"),
                    CliJson.member(item, "applyTo"),
                    CliJson.member(item, "priority"),
                    CliJson.member(item, "operator"));
        }
        return table;
    }
}
