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
                "Lets instances go that stopped beating together and are held by protection. Those that live register again with their next beat.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry release ORDER",
            "  mainstay registry release --yes        of all services of the namespace"
        })
final class EvictProtectedInstancesCommand extends RegistryAdminCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Name of the service (default: all of the namespace).")
    private String service = "";

    @Option(names = "--yes", description = "Does not ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        String target = service.isEmpty() ? "all services" : service;
        confirm(yes, "This removes the instances of " + target + " that do not beat.");
        String serviceFilter = service.isEmpty() ? "" : "&service=" + AdminClient.encodeSegment(service);
        printResult(
                client.post("/registry/protection/release" + namespaceQuery() + serviceFilter, null),
                "missing instances of " + target + " are removed");
        return ExitCode.OK;
    }
}
