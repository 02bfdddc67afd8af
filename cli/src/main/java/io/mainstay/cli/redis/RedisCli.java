package io.mainstay.cli.redis;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay redis`
@Command(
        name = "redis",
        description = "Manages the Redis keyspace: memory, eviction, shards, keys and imports.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay redis status", "  mainstay redis list 'stock:*'"})
@Subcommands({
    RedisStatusCommand.class,
    ListRedisKeysCommand.class,
    ShowRedisKeyCommand.class,
    DeleteRedisKeyCommand.class,
    SetRedisLimitCommand.class,
    SetRedisEvictionCommand.class,
    RedisShardsCommand.class,
    SplitRedisCommand.class,
    ImportRedisCommand.class
})
public final class RedisCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
