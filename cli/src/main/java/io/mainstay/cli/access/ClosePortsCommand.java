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
                "Has ports ask for credentials from now on. It says which clients come without, and asks first on a terminal.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay access close eureka --user root",
            "  mainstay access close eureka grpc http --yes --user root"
        })
final class ClosePortsCommand extends AdminCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "PORT",
            description = "eureka, grpc, zookeeper or http.")
    private List<String> ports = List.of();

    @Option(names = "--yes", description = "Does not ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        warnOrConfirm(yes, LockoutWarnings.forClosing(client, ports));
        Object response = client.put(LockoutWarnings.ACCESS_PATH, Map.of("close", ports));
        printResult(response, "for users only: " + String.join(", ", ports));
        return ExitCode.OK;
    }
}
