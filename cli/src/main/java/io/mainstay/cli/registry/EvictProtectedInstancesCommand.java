package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay registry release`
@Command(
        name = "release",
        description =
                "Evicts the instances that eviction protection keeps because their heartbeats stopped together. Live ones register again on their next heartbeat.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry release ORDER",
            "  mainstay registry release --yes        for all services in the namespace"
        })
final class EvictProtectedInstancesCommand extends RegistryAdminCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Name of the service (default: all in the namespace).")
    private String service = "";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        String target = service.isEmpty() ? "all services" : service;
        confirm(
                yes,
                "This evicts the instances of "
                        + target
                        + " that have stopped sending heartbeats.");
        String serviceFilter =
                service.isEmpty() ? "" : "&service=" + AdminClient.encodeSegment(service);
        printResult(
                client.post(
                        "/registry/protection/release" + namespaceQuery() + serviceFilter, null),
                "missing instances of " + target + " will be evicted");
        return ExitCode.OK;
    }
}
