package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;

/// `mainstay registry create`
@Command(
        name = "create",
        description =
                "Registers a new instance, for 24 h or the --lease duration. Exit code 6 if it exists; 'mainstay registry register' replaces it and renews the lease.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay registry create BILLING old-mainframe --host 10.0.0.9 --port 8080"})
final class CreateInstanceCommand extends RegisterInstanceCommand {

    @Override
    @Nullable Object write(AdminClient client, Object body) {
        return client.create(path(), body, description(), "registry update");
    }
}
