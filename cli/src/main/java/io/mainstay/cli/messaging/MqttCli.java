package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay mqtt`
@Command(
        name = "mqtt",
        description = "Manages MQTT sessions and retained messages.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay mqtt session list"})
@Subcommands({MqttSessionCli.class, RetainedMessageCli.class})
public final class MqttCli {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
