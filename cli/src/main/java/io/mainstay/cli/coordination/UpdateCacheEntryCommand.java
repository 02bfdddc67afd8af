package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay cache update`
@Command(
        name = "update",
        description =
                "Replaces the value and the TTL of a cached key. Both are required. Exit code 5 on a cache miss.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cache update products 4711 lamp --seconds 600"})
final class UpdateCacheEntryCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "CACHE", description = "Name of the cache.")
    private String cache = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "Key of the entry.")
    private String key = "";

    @Parameters(index = "2", paramLabel = "TEXT", description = "The new value.")
    private String text = "";

    @Option(
            names = "--seconds",
            paramLabel = "N",
            required = true,
            description = "Time to live (TTL) from now, up to 24 days.")
    private int seconds;

    @Override
    protected int run(AdminClient client) {
        String path = GetCacheEntryCommand.path(cache, key);
        Object response =
                ConditionalWriter.inAnyVersion(client, path, () -> client.get(path))
                        .update(_ -> SetCacheEntryCommand.body(text, seconds));
        printResult(SetCacheEntryCommand.requireStored(response), key + " updated");
        return ExitCode.OK;
    }
}
