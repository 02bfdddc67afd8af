package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay group reset`
@Command(
        name = "reset",
        description =
                "Lets a consumer group go on elsewhere in a topic. Its consumers are stopped meanwhile.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay group reset billing orders --to earliest --dry-run",
            "  mainstay group reset billing orders --to 2026-12-24T18:00:00Z"
        })
final class ResetGroupOffsetsCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = "Its name.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "TOPIC", description = "What it reads.")
    private String topic = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "WHERE",
            description =
                    "earliest, latest, an offset, or a time: the first record of then or later.")
    private String to = "";

    @Option(names = "--dry-run", description = "Only shows what would happen.")
    private boolean dryRun;

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.put(
                        "/messaging/groups/%s/topics/%s"
                                .formatted(AdminClient.encodeSegment(name), AdminClient.encodeSegment(topic)),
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
