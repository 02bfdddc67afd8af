package io.mainstay.cli.redis;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.stream.Collectors;

/// `mainstay redis shards`
@Command(
        name = "shards",
        description = "Shows the raft groups that hold a namespace's keys, and their hash slots.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay redis shards --namespace shop"})
final class RedisShardsCommand extends AdminCommand {
    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected int run(AdminClient client) {
        Object layout = client.get("/redis/shards");
        show(layout, () -> table(layout));
        return ExitCode.OK;
    }

    private TextTable table(@Nullable Object layout) {
        String state =
                Boolean.TRUE.equals(CliJson.member(layout, "settled")) ? "settled" : "moving";
        out().printf(
                        "shards: %s (%s)%n%n",
                        CliJson.member(layout, "count"),
                        CliJson.member(layout, "problem") instanceof String problem
                                ? "stalled: " + problem
                                : state);
        TextTable table = new TextTable("group", "leader", "voters", "slots");
        for (Object shard : CliJson.list(layout, "shards")) {
            table.row(
                    CliJson.member(shard, "group"),
                    CliJson.member(shard, "leader"),
                    CliJson.list(shard, "voters").stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(",")),
                    CliJson.member(shard, "slots"));
        }
        return table;
    }
}
