package io.mainstay.cli.job;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay job list`
@Command(
        name = "list",
        description =
                "Lists the jobs with their next run time and the transaction of their last run.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay job list"})
final class ListJobsCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/jobs");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable("name", "schedule", "zone", "target", "next", "last", "transaction");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "name"),
                    CliJson.member(item, "schedule"),
                    CliJson.member(item, "zone"),
                    CliJson.member(item, "target"),
                    CliJson.member(item, "next"),
                    CliJson.member(item, "last"),
                    CliJson.member(item, "lastTransaction"));
        }
        return table;
    }
}
