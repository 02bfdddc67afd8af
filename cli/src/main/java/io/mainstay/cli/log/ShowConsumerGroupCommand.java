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
import picocli.CommandLine.Parameters;

/// `mainstay group show`
@Command(
        name = "show",
        description =
                "Shows the committed offset, end offset and lag of a consumer group for each partition.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay group show billing --watch"})
final class ShowConsumerGroupCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the consumer group.")
    private String name = "";

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/messaging/groups/" + AdminClient.encodeSegment(name));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable("topic", "partition", "offset", "end", "lag", "lag-seconds");
        for (Object item : CliJson.list(response, "positions")) {
            table.row(
                    CliJson.member(item, "topic"),
                    CliJson.member(item, "partition"),
                    CliJson.member(item, "offset"),
                    CliJson.member(item, "end"),
                    CliJson.member(item, "lag"),
                    ListConsumerGroupsCommand.known(item, "lagMs", 1_000));
        }
        return table;
    }
}
