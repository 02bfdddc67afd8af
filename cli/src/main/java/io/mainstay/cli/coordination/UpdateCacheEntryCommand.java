package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay cache update`
@Command(
        name = "update",
        description =
                "Sets a new TTL for a cached key, and optionally a new value. The TTL is required because the node does not report the remaining one. Exit code 5 on a cache miss.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cache update products 4711 --seconds 3600",
            "  mainstay cache update products 4711 lamp --seconds 600"
        })
final class UpdateCacheEntryCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "CACHE", description = "Name of the cache.")
    private String cache = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "Key of the entry.")
    private String key = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "TEXT",
            description = "The new value (default: the cached one).")
    private @Nullable String text;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            required = true,
            description = "Time to live (TTL) from now, up to 24 days.")
    private int seconds;

    @Override
    protected int run(AdminClient client) {
        String path = GetCacheEntryCommand.path(cache, key);
        Object value = UpdateSupport.givenOrCurrent(text, client.get(path), "value");
        printResult(SetCacheEntryCommand.store(client, path, value, seconds), key + " updated");
        return ExitCode.OK;
    }
}
