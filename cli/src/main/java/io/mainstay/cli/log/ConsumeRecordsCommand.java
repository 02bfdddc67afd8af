package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Map;

/// `mainstay topic consume`
@Command(
        name = "consume",
        description =
                "Prints the records of all partitions, merged by timestamp, and exits at the end of the topic. A line has partition, offset, time, key and value. Commits no offsets.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay topic consume orders --contains customer-7",
            "  mainstay topic consume orders --from 2026-12-24T18:00:00Z -o json",
            "  mainstay topic consume images -n 1 --raw --delimiter '' > logo.png"
        })
final class ConsumeRecordsCommand extends RecordScanCommand {
    @Option(
            names = "--from",
            paramLabel = "START",
            description =
                    "earliest, latest, an offset, or a timestamp such as 2026-12-24T18:00:00Z (default: ${DEFAULT-VALUE}).")
    private String from = "earliest";

    @Option(
            names = {"-f", "--follow"},
            description = "Waits for new records at the end.")
    private boolean follow;

    @Override
    protected int run(AdminClient client) {
        return printFrom(client, Map.of("from", from), follow);
    }
}
