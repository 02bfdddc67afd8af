package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay registry show`
@Command(
        name = "show",
        description = "Shows the details of an instance.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay registry show ORDER order-1:8080"})
final class ShowInstanceCommand extends RegistryAdminCommand {

    @Parameters(
            index = "0",
            paramLabel = "SERVICE",
            description = "Name of the service, case-insensitive.")
    private String service = "";

    @Parameters(index = "1", paramLabel = "ID", description = "Id of the instance.")
    private String id = "";

    @Override
    protected String service() {
        return service;
    }

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(instancePath(service, id));
        show(response, () -> new TextTable("field", "value").addFlattened("", response));
        return ExitCode.OK;
    }
}
