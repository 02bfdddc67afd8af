package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.TimestampFormatter;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `mainstay registry watch`
@Command(
        name = "watch",
        description = "Prints each registry change with its timestamp as it happens, until Ctrl-C.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay registry watch", "  mainstay registry watch -o json --count 10"})
final class WatchRegistryCommand extends RegistryAdminCommand {

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Exits after this many events (default: no limit).")
    private long count = Long.MAX_VALUE;

    @Override
    protected int run(AdminClient client) {
        long[] remaining = {count};
        client.streamEvents(
                "/registry/events" + namespaceQuery(),
                data -> {
                    printResult(CliJson.parse(data), formatLine(data));
                    return --remaining[0] > 0;
                });
        if (remaining[0] > 0) {
            throw new CliException(ExitCode.CANNOT_CONNECT, "the node closed the event stream");
        }
        return ExitCode.OK;
    }

    /// `2026-03-01 14:05:09 ADDED ORDER order-1 UP 10.0.0.9:8080`
    private static String formatLine(String data) {
        Object change = CliJson.parse(data);
        long atMs = CliJson.member(change, "atMs") instanceof Number at ? at.longValue() : 0;
        return TimestampFormatter.format(atMs)
                + " "
                + Stream.of("kind", "instance.service", "instance.instanceId", "instance.status")
                        .map(path -> TextTable.text(CliJson.at(change, path)))
                        .collect(Collectors.joining(" "))
                + " "
                + TextTable.text(CliJson.at(change, "instance.host"))
                + ":"
                + TextTable.text(CliJson.at(change, "instance.port"));
    }
}
