package io.mainstay.cli.coordination;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay cache`
@Command(
        name = "cache",
        description =
                "Shared cache: one client loads a missing key while the others wait. Services use it through the Java library or HTTP.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cache get products 4711",
            "  mainstay cache delete products 4711    invalidates the key; the next reader reloads it"
        })
final class CacheCli extends CommandGroup {

    private static final Resource CACHE =
            Resource.named("cache", "/coordination/caches", Scope.NAMESPACE, "CACHE");

    private static final Resource ENTRY =
            Resource.keyed(
                    "{key}",
                    "/coordination/caches",
                    Scope.NAMESPACE,
                    new Key("CACHE", "cache", "Name of the cache."),
                    new Key("KEY", "key", "Key of the entry."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                CACHE.list(
                        "Lists the caches with their number of keys.",
                        "cache list",
                        "cache=name",
                        "keys"),
                Subcommand.of(GetCacheEntryCommand.class),
                Subcommand.of(CreateCacheEntryCommand.class),
                Subcommand.of(UpdateCacheEntryCommand.class),
                Subcommand.of(SetCacheEntryCommand.class),
                delete());
    }

    private static Subcommand delete() {
        return ENTRY.delete(
                        "Invalidates a cache entry. The result of a load in progress is not cached either.",
                        "cache delete products 4711")
                .printing("{key} deleted");
    }
}
