package io.mainstay.cli.access;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay access`
@Command(
        name = "access",
        description = {
            "Which ports ask for credentials: eureka, grpc, zookeeper and http (admin API and console).",
            "A new user closes all of them, unless they were opened by name. A user who is a CLIENT, or who was made in RabbitMQ's way, closes none. Messaging asks for credentials as soon as there are users."
        },
        subcommands = {ShowAccessCommand.class, ClosePortsCommand.class, OpenPortsCommand.class},
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay access show                     who may come in where, and who does without credentials",
            "  mainstay access close eureka --user root",
            "  mainstay access open eureka              stays open whatever users are made"
        })
public final class AccessCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
