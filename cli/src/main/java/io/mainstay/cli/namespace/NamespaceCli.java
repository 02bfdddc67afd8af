package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay namespace`
@Command(
        name = "namespace",
        description = "Manages namespaces and their quotas.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay namespace show shop",
            "  mainstay namespace update shop --quota topics=50"
        })
public final class NamespaceCli extends CommandGroup {

    private static final Resource NAMESPACE =
            Resource.named("namespace", "/namespaces", Scope.CLUSTER, "NAMESPACE");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                Subcommand.of(ListNamespacesCommand.class),
                Subcommand.of(ShowNamespaceCommand.class),
                Subcommand.of(CreateNamespaceCommand.class),
                Subcommand.of(UpdateNamespaceCommand.class),
                NAMESPACE.delete(
                        "Deletes a namespace that has no data and is no user's home.",
                        "namespace delete shop"));
    }

    static String path(String name) {
        return "/namespaces/" + AdminClient.encodeSegment(name);
    }
}
