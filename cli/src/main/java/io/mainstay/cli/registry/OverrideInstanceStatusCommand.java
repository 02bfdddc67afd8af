package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay registry status`
@Command(
        name = "status",
        description = "Overrides the status that an instance reports, or clears the override.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry status ORDER order-1:8080 OUT_OF_SERVICE    drains the instance",
            "  mainstay registry status ORDER order-1:8080 clear"
        })
final class OverrideInstanceStatusCommand extends RegistryAdminCommand {

    @Parameters(
            index = "0",
            paramLabel = "SERVICE",
            description = "Name of the service, case-insensitive.")
    private String service = "";

    @Parameters(index = "1", paramLabel = "ID", description = "Id of the instance.")
    private String id = "";

    @Parameters(
            index = "2",
            paramLabel = "STATUS",
            description = "${COMPLETION-CANDIDATES}; clear removes the override.")
    private Status status = Status.CLEAR;

    enum Status {
        UP,
        DOWN,
        STARTING,
        OUT_OF_SERVICE,
        UNKNOWN,
        CLEAR
    }

    @Override
    protected String service() {
        return service;
    }

    @Override
    protected int run(AdminClient client) {
        String path = statusPath(service, id);
        if (status == Status.CLEAR) {
            printResult(
                    client.delete(path), "cleared the status override of " + id + " of " + service);
        } else {
            printResult(
                    client.put(path + "&value=" + status.name(), null),
                    "set " + id + " of " + service + " to " + status);
        }
        return ExitCode.OK;
    }
}
