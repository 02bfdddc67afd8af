package io.mainstay.cli.redis;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay redis split`
@Command(
        name = "split",
        description =
                "Spreads a namespace's keys over several raft groups by hash slot, while it is in use. Its clients must then use Redis Cluster's protocol.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay redis split 9 --namespace shop",
            "  mainstay redis split 1 --namespace shop"
        })
final class SplitRedisCommand extends AdminCommand {
    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(
            paramLabel = "SHARDS",
            description = "Up to 64, usually one for each node. 1 merges the namespace again.")
    private int count;

    @Override
    protected int run(AdminClient client) {
        printResult(
                client.put("/redis/shards", Map.of("count", count)),
                "shards: " + count + "; 'mainstay redis shards' shows the progress");
        return ExitCode.OK;
    }
}
