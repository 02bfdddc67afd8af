package io.mainstay.cli.messaging;

import io.mainstay.cli.ImmutableUpdateCommand;

import picocli.CommandLine.Command;

/// `mainstay queue update`
@Command(
        name = "update",
        description =
                "Not supported: the type and arguments of a queue are fixed. Change its limits, TTL and dead lettering with 'mainstay policy create', or delete the queue and create it again.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay policy create limits ^orders --definition max-length=1000 --apply-to queues"
        })
final class UpdateQueueCommand extends ImmutableUpdateCommand {}
