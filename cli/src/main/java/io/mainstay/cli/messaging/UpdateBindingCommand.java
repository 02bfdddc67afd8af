package io.mainstay.cli.messaging;

import io.mainstay.cli.ImmutableUpdateCommand;

import picocli.CommandLine.Command;

/// `mainstay binding update`
@Command(
        name = "update",
        description =
                "Not supported: a binding is identified by its routing key and arguments. Create the new binding, then delete the old one.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay binding create events orders --key order.created",
            "  mainstay binding delete events orders --key order.new"
        })
final class UpdateBindingCommand extends ImmutableUpdateCommand {}
