package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay registry cancel`
@Command(
        name = "delete",
        aliases = "cancel",
        description =
                "Deregisters an instance. A live client registers again on its next heartbeat.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay registry cancel ORDER order-1:8080 --yes"})
final class DeregisterInstanceCommand extends RegistryAdminCommand {

    @Parameters(
            index = "0",
            paramLabel = "SERVICE",
            description = "Name of the service, case-insensitive.")
    private String service = "";

    @Parameters(index = "1", paramLabel = "ID", description = "Id of the instance.")
    private String id = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected String service() {
        return service;
    }

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "This deregisters instance " + id + " of " + service + ".");
        printResult(
                client.delete(instancePath(service, id)), "deregistered " + id + " of " + service);
        return ExitCode.OK;
    }
}
