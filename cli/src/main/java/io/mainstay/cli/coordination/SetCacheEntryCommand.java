package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay cache set`
@Command(
        name = "set",
        description =
                "Sets a cache entry, for example to warm the cache before a traffic peak. Replaces an existing value and its TTL.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cache set products 4711 '{\"name\":\"lamp\"}' --seconds 3600"})
class SetCacheEntryCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    private static final int MILLIS_PER_SECOND = 1_000;

    @Parameters(index = "0", paramLabel = "CACHE", description = "Name of the cache.")
    private String cache = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "Key of the entry.")
    private String key = "";

    @Parameters(index = "2", paramLabel = "TEXT", description = "The value.")
    private String text = "";

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Time to live (TTL), up to 24 days (default: ${DEFAULT-VALUE}).")
    private int seconds = 600;

    final String path() {
        return GetCacheEntryCommand.path(cache, key);
    }

    final String description() {
        return "key " + key + " of cache " + cache;
    }

    @Override
    protected int run(AdminClient client) {
        printResult(requireStored(write(client, body(text, seconds))), key + " is set");
        return ExitCode.OK;
    }

    @Nullable Object write(AdminClient client, Object body) {
        return client.put(path(), body);
    }

    static Object body(String value, int seconds) {
        return Map.of("value", value, "ttlMs", (long) seconds * MILLIS_PER_SECOND);
    }

    static @Nullable Object requireStored(@Nullable Object response) {
        if (!Boolean.TRUE.equals(CliJson.member(response, "kept"))) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the entry was not stored: the cache cannot be updated at the moment");
        }
        return response;
    }
}
