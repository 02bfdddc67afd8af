package io.mainstay.cli.messaging;

import io.mainstay.cli.ImmutableUpdateCommand;

import picocli.CommandLine.Command;

/// `mainstay exchange update`
@Command(
        name = "update",
        description =
                "Not supported: the type and arguments of an exchange are fixed. Set its alternate exchange with 'mainstay policy create', or delete the exchange and create it again.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay policy create unrouted ^events --definition alternate-exchange=rest"})
final class UpdateExchangeCommand extends ImmutableUpdateCommand {}
