package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ListItemFinder;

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
    protected int run(AdminClient client) {
        // Check that the virtual host exists: the PUT alone would create it.
        ListItemFinder.find(
                client.get("/messaging/vhosts"),
                "virtual host " + name(),
                item -> name().equals(CliJson.member(item, "name")));
        return super.run(client);
    }

    @Override
    String outcome() {
        return "updated";
    }
}
