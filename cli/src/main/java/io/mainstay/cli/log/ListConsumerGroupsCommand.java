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

/// `mainstay group list`
@Command(
        name = "list",
        description = "Lists the consumer groups with their lag, in records and in seconds.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay group list"})
final class ListConsumerGroupsCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/messaging/groups");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable("group", "state", "protocol", "members", "lag", "lag-seconds");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "name"),
                    CliJson.member(item, "state"),
                    CliJson.member(item, "protocol"),
                    known(item, "members", 1),
                    known(item, "lag", 1),
                    known(item, "lagMs", 1_000));
        }
        return table;
    }

    /// Returns a field in the given unit; `null` if the node does not know it.
    static @Nullable Long known(@Nullable Object item, String field, long unit) {
        return CliJson.member(item, field) instanceof Number value && value.longValue() >= 0
                ? value.longValue() / unit
                : null;
    }
}
