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
                "Allows unauthenticated access from this machine to the given listeners, even if users are added later.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay access open eureka grpc --user root"})
final class OpenPortsCommand extends AdminCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "PORT",
            description = "Listener: eureka, grpc, zookeeper or http.")
    private List<String> ports = List.of();

    @Override
    protected int run(AdminClient client) {
        Object response = client.put(LockoutWarnings.ACCESS_PATH, Map.of("open", ports));
        printResult(
                response,
                "open to local clients without authentication: " + String.join(", ", ports));
        return ExitCode.OK;
    }
}
