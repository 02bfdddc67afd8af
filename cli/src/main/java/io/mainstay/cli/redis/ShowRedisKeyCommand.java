package io.mainstay.cli.redis;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay redis show`
@Command(
        name = "show",
        description = "Shows a key of any type, with its TTL and value.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay redis show stock:4711"})
final class ShowRedisKeyCommand extends RedisDatabaseCommand {

    private static final Map<String, String> LABELS =
            Map.of("hash", "field", "list", "index", "zset", "score", "stream", "id");

    @Parameters(paramLabel = "KEY", description = KEY_HELP)
    private String name = "";

    @Option(
            names = "--max",
            paramLabel = "N",
            description = "Stops after this many elements (default 100).")
    private int max = 100;

    @Override
    protected int run(AdminClient client) {
        Object value = readPages(client, keyPath(name), max);
        show(value, () -> table(value));
        return ExitCode.OK;
    }

    private TextTable table(Object value) {
        Object key = CliJson.member(value, "key");
        String type = TextTable.text(CliJson.member(key, "type"));
        out().printf(
                        "type: %s, length: %s, memory: %s, ttl: %s%n%n",
                        type, CliJson.member(value, "length"), size(key, "bytes"), ttl(key));
        String label = LABELS.get(type);
        TextTable table = label == null ? new TextTable("value") : new TextTable(label, "value");
        for (Object element : CliJson.list(value, "items")) {
            String text =
                    CliJson.member(element, "value")
                            + (Boolean.TRUE.equals(CliJson.member(element, "truncated"))
                                    ? " (truncated)"
                                    : "");
            if (label == null) {
                table.row(text);
            } else {
                table.row(CliJson.member(element, "label"), text);
            }
        }
        return table;
    }
}
