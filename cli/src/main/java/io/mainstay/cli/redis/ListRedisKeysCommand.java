package io.mainstay.cli.redis;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay redis list`
@Command(
        name = "list",
        aliases = "keys",
        description = "Lists keys, in no particular order.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay redis list 'spring:session:*' --db 1"})
final class ListRedisKeysCommand extends RedisDatabaseCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "PATTERN",
            description = "A glob pattern, as for SCAN.")
    private String pattern = "*";

    @Option(
            names = "--max",
            paramLabel = "N",
            description = "Stops after this many keys (default 1000).")
    private int max = 1_000;

    @Override
    protected int run(AdminClient client) {
        Object keys =
                readPages(
                        client,
                        path() + "/keys?count=1000&match=" + AdminClient.encodeSegment(pattern),
                        max);
        TextTable table = new TextTable("key", "type", "ttl", "memory");
        for (Object key : CliJson.list(keys, "items")) {
            table.row(
                    CliJson.member(key, "name"),
                    CliJson.member(key, "type"),
                    ttl(key),
                    size(key, "bytes"));
        }
        show(keys, () -> table);
        return ExitCode.OK;
    }
}
