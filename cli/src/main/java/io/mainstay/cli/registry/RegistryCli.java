package io.mainstay.cli.registry;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay registry`
@Command(
        name = "registry",
        description = "Manages the service registry: services, instances and leases.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay registry services", "  mainstay registry watch"})
public final class RegistryCli extends CommandGroup {

    private static final Resource INSTANCE =
            Resource.keyed(
                    "instance {instanceId} of {service}",
                    "/registry/instances",
                    Scope.REGISTRY_NAMESPACE,
                    new Key("SERVICE", "service", "Name of the service, case-insensitive."),
                    new Key("ID", "instanceId", "Id of the instance."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                namespaces(),
                Subcommand.of(ListServicesCommand.class),
                Subcommand.of(ListInstancesCommand.class),
                show(),
                Subcommand.of(WatchRegistryCommand.class),
                Subcommand.of(ListSubscribersCommand.class),
                Subcommand.of(CreateInstanceCommand.class),
                Subcommand.of(UpdateInstanceCommand.class),
                Subcommand.of(RegisterInstanceCommand.class),
                delete(),
                Subcommand.of(OverrideInstanceStatusCommand.class),
                Subcommand.of(SetInstanceWeightCommand.class),
                Subcommand.of(EvictionProtectionCommand.class),
                Subcommand.of(EvictProtectedInstancesCommand.class));
    }

    private static Subcommand namespaces() {
        return Resource.at("/registry/namespaces", Scope.CLUSTER)
                .list(
                        "Lists the namespaces that contain services and that you are authorized to see.",
                        "registry namespaces",
                        "namespace",
                        "services",
                        "instances")
                .named("namespaces")
                .example("registry services -n team-a");
    }

    private static Subcommand show() {
        return INSTANCE.show(
                        "Shows the details of an instance.", "registry show ORDER order-1:8080")
                .completingIdsFrom("/registry/services/{}");
    }

    private static Subcommand delete() {
        return INSTANCE.delete(
                        "Deregisters an instance. A live client registers again on its next heartbeat.",
                        "registry cancel ORDER order-1:8080 --yes")
                .confirming("This deregisters instance {instanceId} of {service}.")
                .printing("deregistered {instanceId} of {service}")
                .completingIdsFrom("/registry/services/{}")
                .named("delete", "cancel");
    }
}
