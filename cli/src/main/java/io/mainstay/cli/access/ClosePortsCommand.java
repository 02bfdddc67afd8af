package io.mainstay.cli.access;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/// `mainstay access close`
@Command(
        name = "close",
        description =
                "Requires authentication on the given listeners, and removes their network rules. Lists the clients that will be rejected first, and prompts for confirmation on a terminal.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay access close eureka --user root",
            "  mainstay access close zookeeper --network 10.1.0.0/16",
            "  mainstay access close eureka grpc http --yes --user root"
        })
final class ClosePortsCommand extends AdminCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "PORT",
            description = "Listener: " + AccessCli.PROTOCOLS + ".")
    private List<String> ports = List.of();

    @Option(
            names = "--network",
            paramLabel = "CIDR",
            split = ",",
            description = "Removes only the rule for this network; repeatable.")
    private List<String> networks = List.of();

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        warnOrConfirm(yes, LockoutWarnings.forClosing(client, ports, networks));
        if (!networks.isEmpty()) {
            printResult(
                    client.put(
                            LockoutWarnings.ACCESS_PATH,
                            Map.of("close", ports, "networks", networks)),
                    "removed the rules for "
                            + String.join(", ", networks)
                            + " on: "
                            + String.join(", ", ports));
            return ExitCode.OK;
        }

        Object response = client.put(LockoutWarnings.ACCESS_PATH, Map.of("close", ports));
        printResult(response, "authentication required on: " + String.join(", ", ports));
        return ExitCode.OK;
    }
}
