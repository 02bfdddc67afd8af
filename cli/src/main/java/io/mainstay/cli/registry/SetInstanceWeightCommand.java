package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay registry weight`
@Command(
        name = "weight",
        description =
                "Overrides the load balancing weight of an instance, or restores the weight that it registered with. Applies to weighted"
                        + " load balancers.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry weight ORDER order-1:8080 50        half the traffic of weight 100",
            "  mainstay registry weight ORDER order-1:8080 clear"
        })
final class SetInstanceWeightCommand extends RegistryAdminCommand {

    private static final String CLEAR = "clear";

    @Parameters(
            index = "0",
            paramLabel = "SERVICE",
            description = "Name of the service, case-insensitive.")
    private String service = "";

    @Parameters(index = "1", paramLabel = "ID", description = "Id of the instance.")
    private String id = "";

    @Parameters(
            index = "2",
            paramLabel = "WEIGHT",
            description = "0 to 10000; clear restores the registered weight.")
    private String weight = "";

    @Override
    protected String service() {
        return service;
    }

    @Override
    protected int run(AdminClient client) {
        String path = instancePath(service, id, "weight");
        if (weight.equals(CLEAR)) {
            printResult(
                    client.delete(path),
                    id + " of " + service + " uses its registered weight again");
        } else if (weight.matches("[0-9]{1,5}")) {
            printResult(
                    client.put(path + "&value=" + weight, null),
                    "set the weight of " + id + " of " + service + " to " + weight);
        } else {
            throw new CliException(
                    ExitCode.USAGE,
                    "\"" + weight + "\" is not a valid weight; allowed: 0 to 10000, clear");
        }
        return ExitCode.OK;
    }
}
