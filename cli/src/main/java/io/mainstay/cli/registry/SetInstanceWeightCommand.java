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
                "Sets how much an instance gets beside the others of its service, or gives it back the weight that it registered with. Balancers that go by"
                        + " weight follow it.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry weight ORDER order-1:8080 50        half of what one with 100 gets",
            "  mainstay registry weight ORDER order-1:8080 clear"
        })
final class SetInstanceWeightCommand extends RegistryAdminCommand {

    private static final String CLEAR = "clear";

    @Parameters(
            index = "0",
            paramLabel = "SERVICE",
            description = "Name of the service, in any letter case.")
    private String service = "";

    @Parameters(index = "1", paramLabel = "ID", description = "Id of the instance.")
    private String id = "";

    @Parameters(
            index = "2",
            paramLabel = "WEIGHT",
            description = "0 to 10000; clear gives it back its own.")
    private String weight = "";

    @Override
    protected String service() {
        return service;
    }

    @Override
    protected int run(AdminClient client) {
        String path = instancePath(service, id, "weight");
        if (weight.equals(CLEAR)) {
            printResult(client.delete(path), id + " of " + service + " has its own weight again");
        } else if (weight.matches("[0-9]{1,5}")) {
            printResult(
                    client.put(path + "&value=" + weight, null),
                    "set the weight of " + id + " of " + service + " to " + weight);
        } else {
            throw new CliException(
                    ExitCode.USAGE, "\"" + weight + "\" is no weight; allowed: 0 to 10000, clear");
        }
        return ExitCode.OK;
    }
}
