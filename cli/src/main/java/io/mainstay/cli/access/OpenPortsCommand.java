package io.mainstay.cli.access;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/// `mainstay access open`
@Command(
        name = "open",
        description =
                "Lets everybody on this machine in at these ports, now and whatever users are made later.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay access open eureka grpc --user root"})
final class OpenPortsCommand extends AdminCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "PORT",
            description = "eureka, grpc, zookeeper or http.")
    private List<String> ports = List.of();

    @Override
    protected int run(AdminClient client) {
        Object response = client.put(LockoutWarnings.ACCESS_PATH, Map.of("open", ports));
        printResult(response, "for everybody on this machine: " + String.join(", ", ports));
        return ExitCode.OK;
    }
}
