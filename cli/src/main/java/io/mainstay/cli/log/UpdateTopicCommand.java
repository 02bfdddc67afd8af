package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Command;

/// `mainstay topic update`
@Command(
        name = "update",
        description =
                "Adds partitions to a topic or changes its configuration. Omitted settings are kept. Exit code 5 if it does not exist.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay topic update orders --set retention.ms=3600000"})
final class UpdateTopicCommand extends CreateTopicCommand {

    @Override
    protected int run(AdminClient client) {
        // Check that the topic exists: the PUT alone would create it.
        client.get(path());
        return super.run(client);
    }

    @Override
    String outcome() {
        return "updated";
    }
}
