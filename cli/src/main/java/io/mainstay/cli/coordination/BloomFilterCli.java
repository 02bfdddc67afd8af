package io.mainstay.cli.coordination;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay filter`
@Command(
        name = "filter",
        description =
                "Bloom filters: compact key sets with no false negatives and about one false positive in 100 lookups.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay filter add products 4711 4712",
            "  mainstay filter has products 4713 || echo unknown"
        })
@Subcommands({
    ListBloomFiltersCommand.class,
    ShowBloomFilterCommand.class,
    AddToBloomFilterCommand.class,
    UpdateBloomFilterCommand.class,
    DeleteBloomFilterCommand.class,
    QueryBloomFilterCommand.class
})
final class BloomFilterCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
