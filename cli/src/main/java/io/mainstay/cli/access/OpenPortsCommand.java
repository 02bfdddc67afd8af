package io.mainstay.cli.access;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// `mainstay access open`
@Command(
        name = "open",
        description =
                "Allows unauthenticated access from this machine to the given listeners, even if users are added later. With --network, allows it from those networks instead, with a role and a namespace.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay access open eureka grpc --user root",
            "  mainstay access open zookeeper --network 10.1.0.0/16 --role service --namespace team-a"
        })
final class OpenPortsCommand extends AdminCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "PORT",
            description =
                    "Listener: "
                            + AccessCli.PROTOCOLS
                            + ". Without --network, only eureka, grpc, zookeeper or http.")
    private List<String> ports = List.of();

    @Option(
            names = "--network",
            paramLabel = "CIDR",
            split = ",",
            description = "Network or address whose clients need no credentials; repeatable.")
    private List<String> networks = List.of();

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description =
                    "Role of these clients: operator, viewer, monitor, service or client. Required with --network.")
    private @Nullable String role;

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description =
                    "Home of these clients, and the only namespace that they may use (default: default).")
    private @Nullable String namespace;

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>(Map.of("open", ports));
        if (!networks.isEmpty()) {
            body.put("networks", networks);
        }
        if (role != null) {
            body.put("role", role.toUpperCase(Locale.ROOT));
        }
        if (namespace != null) {
            body.put("namespace", namespace);
        }
        String audience = networks.isEmpty() ? "local clients" : String.join(", ", networks);
        printResult(
                client.put(LockoutWarnings.ACCESS_PATH, body),
                "open to " + audience + " without authentication: " + String.join(", ", ports));
        return ExitCode.OK;
    }
}
