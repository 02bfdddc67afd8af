package io.mainstay.cli.access;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay access`
@Command(
        name = "access",
        description = {
            "Controls which listeners require authentication: eureka, grpc, zookeeper and http (admin API and console).",
            "Adding a user turns on authentication for all of them, except those opened explicitly. Users with the CLIENT role, or created the RabbitMQ way, do not. The other protocols require authentication as soon as any user exists.",
            "Any protocol can be opened to listed networks, with a role and a namespace."
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay access show                     access per listener, and unauthenticated clients",
            "  mainstay access close eureka --user root",
            "  mainstay access open eureka              stays open when users are added"
        })
@Subcommands({ShowAccessCommand.class, ClosePortsCommand.class, OpenPortsCommand.class})
public final class AccessCli {

    /// For the help, which works without a node. A test compares it with the server's protocols.
    static final String PROTOCOLS =
            "http, eureka, grpc, amqp, rabbitmq, rabbitmq-metrics, kafka, zookeeper, dtm, seata, nacos, redis, spring-config, apollo, consul, rocketmq, openwire, stomp, mqtt or etcd";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
