package io.mainstay.cli.coordination;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay filter`
@Command(
        name = "filter",
        description =
                "Sets of keys that take little room: of a key that was added they say so always, of another one they are wrong once in a hundred times.",
        subcommands = {AddToBloomFilterCommand.class, QueryBloomFilterCommand.class, DeleteBloomFilterCommand.class},
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay filter add products 4711 4712",
            "  mainstay filter has products 4713 || echo unknown"
        })
final class BloomFilterCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
