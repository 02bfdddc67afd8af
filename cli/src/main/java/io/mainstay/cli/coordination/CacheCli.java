package io.mainstay.cli.coordination;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay cache`
@Command(
        name = "cache",
        description =
                "Texts that one process makes for all: services ask for them by the Java library or by HTTP.",
        subcommands = {GetCacheEntryCommand.class, SetCacheEntryCommand.class, DeleteCacheEntryCommand.class},
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cache get products 4711",
            "  mainstay cache delete products 4711    after a change: the next one who asks makes it anew"
        })
final class CacheCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
