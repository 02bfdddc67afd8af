package io.mainstay.cli.coordination;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay znode`
@Command(
        name = "znode",
        description = "Reads, writes and imports the znodes that ZooKeeper clients use.",
        subcommands = {
            ListZnodesCommand.class,
            GetZnodeCommand.class,
            SetZnodeCommand.class,
            DeleteZnodeCommand.class,
            PrintZnodeTreeCommand.class,
            ImportZnodesCommand.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay znode ls /services",
            "  mainstay znode get /config/shop",
            "  mainstay znode import zookeeper.example.com:2181    imports the tree of a running ZooKeeper"
        })
final class ZnodeCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
