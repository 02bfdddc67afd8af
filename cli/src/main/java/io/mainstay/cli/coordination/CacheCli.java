package io.mainstay.cli.coordination;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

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
@Subcommands({
    ListCachesCommand.class,
    GetCacheEntryCommand.class,
    CreateCacheEntryCommand.class,
    UpdateCacheEntryCommand.class,
    SetCacheEntryCommand.class,
    DeleteCacheEntryCommand.class
})
final class CacheCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
