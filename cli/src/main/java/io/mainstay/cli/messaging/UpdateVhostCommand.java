package io.mainstay.cli.messaging;

import io.mainstay.cli.ConditionalWriter;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;

/// `mainstay vhost update`
@Command(
        name = "update",
        description =
                "Changes the description or the default queue type of a virtual host. Omitted options are kept. Exit code 5 if it does not exist.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost update orders --default-queue-type quorum"})
final class UpdateVhostCommand extends CreateVhostCommand {

    @Override
    @Nullable Object write(ConditionalWriter writer, ConditionalWriter.Merge merge) {
        return writer.update(merge);
    }

    @Override
    String outcome() {
        return "updated";
    }
}
