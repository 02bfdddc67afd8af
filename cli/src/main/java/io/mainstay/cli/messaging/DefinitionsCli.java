package io.mainstay.cli.messaging;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay definitions`
@Command(
        name = "definitions",
        description = "Exports and imports users and topology in RabbitMQ's definitions format.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay definitions import rabbitmq-export.json"})
@Subcommands({ExportDefinitionsCommand.class, ImportDefinitionsCommand.class})
public final class DefinitionsCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
