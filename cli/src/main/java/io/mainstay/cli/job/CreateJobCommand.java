package io.mainstay.cli.job;

import io.mainstay.cli.AdminClient;

import org.jspecify.annotations.Nullable;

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
    @Nullable Object write(AdminClient client, Object body) {
        return writer(client, name()).create(body, "job " + name(), "job update");
    }
}
