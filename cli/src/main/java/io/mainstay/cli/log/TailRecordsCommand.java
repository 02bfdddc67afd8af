package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `mainstay topic tail`
@Command(
        name = "tail",
        description =
                "Prints the latest records of a topic, and then new ones as they arrive. Commits no offsets.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay topic tail orders",
            "  mainstay topic tail orders --last 0 --contains declined --raw"
        })
final class TailRecordsCommand extends RecordScanCommand {
    private static final int MAX_LAST = 10_000;

    @Option(
            names = "--last",
            paramLabel = "N",
            description =
                    "Number of existing records to print first, up to 10000 (default: ${DEFAULT-VALUE}).")
    private int last = 10;

    @Override
    protected int run(AdminClient client) {
        if (last < 0 || last > MAX_LAST) {
            throw new CliException(ExitCode.USAGE, "--last must be between 0 and " + MAX_LAST);
        }
        Object page =
                scan(client, Map.of("from", "latest", "backward", last > 0), Math.max(1, last));
        String end = string(page, "endCursor");
        List<Object> latest = new ArrayList<>(CliJson.list(page, "items"));
        while (latest.size() < last && hasMore(page)) {
            page =
                    scan(
                            client,
                            Map.of("cursor", string(page, "cursor"), "backward", true),
                            last - latest.size());
            latest.addAll(CliJson.list(page, "items"));
        }
        print(latest.reversed());
        return printFrom(client, Map.of("cursor", end, "follow", true), true);
    }
}
