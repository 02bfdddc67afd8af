package io.mainstay.cli.registry;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay registry`
@Command(
        name = "registry",
        description = "Manages the service registry: services, instances and leases.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay registry services", "  mainstay registry watch"})
@Subcommands({
    ListNamespacesCommand.class,
    ListServicesCommand.class,
    ListInstancesCommand.class,
    ShowInstanceCommand.class,
    WatchRegistryCommand.class,
    ListSubscribersCommand.class,
    CreateInstanceCommand.class,
    UpdateInstanceCommand.class,
    RegisterInstanceCommand.class,
    DeregisterInstanceCommand.class,
    OverrideInstanceStatusCommand.class,
    SetInstanceWeightCommand.class,
    EvictionProtectionCommand.class,
    EvictProtectedInstancesCommand.class
})
public final class RegistryCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
