package io.mainstay.cli.job;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.Existence;

import picocli.CommandLine.Command;

/// `mainstay job create`
@Command(
        name = "create",
        description = "Creates a job. Exit code 6 if it exists.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay job create nightly-report '30 3 * * *' lb://reports/nightly --zone Europe/Berlin"
        })
final class CreateJobCommand extends SetJobCommand {

    @Override
    protected int run(AdminClient client) {
        Existence.requireAbsent(
                () -> ShowJobCommand.find(client, name()), "job " + name(), "job update");
        return super.run(client);
    }
}
