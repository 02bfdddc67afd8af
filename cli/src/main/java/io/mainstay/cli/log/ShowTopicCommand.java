package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.stream.Collectors;

/// `mainstay topic show`
@Command(
        name = "show",
        description =
                "Shows the partitions of a topic with their offsets, leaders and replicas. With -o json, also its configuration.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay topic show orders"})
final class ShowTopicCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String name = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/messaging/topics/" + AdminClient.encodeSegment(name));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable(
                        "partition", "start", "end", "bytes", "leader", "replicas", "in sync");
        for (Object item : CliJson.list(response, "partitions")) {
            table.row(
                    CliJson.member(item, "partition"),
                    CliJson.member(item, "start"),
                    CliJson.member(item, "end"),
                    CliJson.member(item, "bytes"),
                    CliJson.member(item, "leader"),
                    nodeIds(item, "replicas"),
                    nodeIds(item, "inSyncReplicas"));
        }
        return table;
    }

    private static String nodeIds(@Nullable Object partition, String field) {
        return CliJson.list(partition, field).stream()
                .map(String::valueOf)
                .collect(Collectors.joining(","));
    }
}
