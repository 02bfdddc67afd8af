package io.mainstay.cli.redis;

import static io.mainstay.cli.redis.RedisDatabaseCommand.size;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay redis status`
@Command(
        name = "status",
        description =
                "Shows the memory of the keyspace, and the databases that have keys or an eviction policy.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay redis status"})
final class RedisStatusCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected int run(AdminClient client) {
        Object status = client.get("/redis");
        show(status, () -> table(status));
        return ExitCode.OK;
    }

    private TextTable table(@Nullable Object status) {
        out().printf(
                        "memory: %s of %s%s%n%n",
                        size(status, "usedBytes"),
                        size(status, "maxBytes"),
                        Boolean.TRUE.equals(CliJson.member(status, "automaticLimit"))
                                ? " (automatic limit)"
                                : "");
        TextTable table = new TextTable("db", "keys", "with ttl", "memory", "eviction");
        for (Object database : CliJson.list(status, "databases")) {
            Object eviction = CliJson.member(database, "eviction");
            if (CliJson.member(database, "keys") instanceof Number keys
                    && (keys.longValue() > 0 || !"noeviction".equals(eviction))) {
                table.row(
                        CliJson.member(database, "number"),
                        keys,
                        CliJson.member(database, "expires"),
                        size(database, "bytes"),
                        eviction);
            }
        }
        return table;
    }
}
