package io.mainstay.cli.log;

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

/// `mainstay topic list`
@Command(
        name = "list",
        description = "Lists the topics with their partition count, record count and size.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay topic list --watch"})
final class ListTopicsCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/messaging/topics");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable("topic", "partitions", "records", "bytes", "factor", "unavailable");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "name"),
                    CliJson.member(item, "partitions"),
                    CliJson.member(item, "records"),
                    CliJson.member(item, "bytes"),
                    CliJson.member(item, "replicationFactor"),
                    CliJson.member(item, "unavailablePartitions"));
        }
        return table;
    }
}
