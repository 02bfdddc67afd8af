package io.mainstay.cli.coordination;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay znode`
@Command(
        name = "znode",
        description = "Reads, writes and imports the znodes that ZooKeeper clients use.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay znode list /services",
            "  mainstay znode get /config/shop",
            "  mainstay znode import zookeeper.example.com:2181    imports the tree of a running ZooKeeper"
        })
@Subcommands({
    ListZnodesCommand.class,
    GetZnodeCommand.class,
    CreateZnodeCommand.class,
    UpdateZnodeCommand.class,
    SetZnodeCommand.class,
    DeleteZnodeCommand.class,
    PrintZnodeTreeCommand.class,
    CopyZnodesCommand.class,
    ImportZnodesCommand.class
})
final class ZnodeCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
