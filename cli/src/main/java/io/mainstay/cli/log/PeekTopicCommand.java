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

import java.time.Instant;

/// `mainstay topic peek`
@Command(
        name = "peek",
        description =
                "Shows records of one partition without affecting consumers or their offsets.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay topic peek orders",
            "  mainstay topic peek orders --partition 2 --from 1200",
            "  mainstay topic peek orders --from 2026-12-24T18:00:00Z --key customer-7 -n 100"
        })
final class PeekTopicCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String name = "";

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "The partition (default: ${DEFAULT-VALUE}).")
    private int partition;

    @Option(
            names = "--from",
            paramLabel = "START",
            description =
                    "earliest, latest, an offset, or a timestamp such as 2026-12-24T18:00:00Z (default: ${DEFAULT-VALUE}).")
    private String from = "latest";

    @Option(names = "--key", description = "Only records with this key.")
    private String key = "";

    @Option(
            names = {"-n", "--count", "--limit"},
            paramLabel = "N",
            description = "Max number of records, 1 to 100 (default: ${DEFAULT-VALUE}).")
    private int count = 20;

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.get(
                        "/messaging/topics/%s/partitions/%d/records?from=%s&key=%s&count=%d"
                                .formatted(
                                        AdminClient.encodeSegment(name),
                                        partition,
                                        AdminClient.encodeSegment(from),
                                        AdminClient.encodeSegment(key),
                                        count));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("offset", "time", "key", "bytes", "payload");
        for (Object record : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(record, "offset"),
                    CliJson.member(record, "timeMs") instanceof Number ms
                            ? Instant.ofEpochMilli(ms.longValue())
                            : null,
                    CliJson.member(record, "key"),
                    CliJson.member(record, "bytes"),
                    CliJson.member(record, "payload"));
        }
        return table;
    }
}
