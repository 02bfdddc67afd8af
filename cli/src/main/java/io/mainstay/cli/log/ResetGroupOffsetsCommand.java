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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay group reset`
@Command(
        name = "reset",
        description =
                "Resets the committed offsets of a consumer group for a topic. Stop the group's consumers first.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay group reset billing orders --to earliest --dry-run",
            "  mainstay group reset billing orders --to 2026-12-24T18:00:00Z"
        })
final class ResetGroupOffsetsCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the consumer group.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "OFFSET",
            description =
                    "earliest, latest, an offset, or a timestamp (the first record at or after it).")
    private String to = "";

    @Option(names = "--dry-run", description = "Shows the new offsets and changes nothing.")
    private boolean dryRun;

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.put(
                        "/messaging/groups/%s/topics/%s"
                                .formatted(
                                        AdminClient.encodeSegment(name),
                                        AdminClient.encodeSegment(topic)),
                        Map.of("to", to, "dryRun", dryRun));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("partition", "from", "to");
        for (Object item : CliJson.list(response, "partitions")) {
            table.row(
                    CliJson.member(item, "partition"),
                    CliJson.member(item, "from"),
                    CliJson.member(item, "to"));
        }
        return table;
    }
}
