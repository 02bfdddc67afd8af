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
                NAMESPACE.list(
                        "Lists the namespaces with their quotas, and the users whose home they are.",
                        "namespace list",
                        "namespace=name",
                        "users",
                        "quotas"),
                Subcommand.of(ShowNamespaceCommand.class),
                create(),
                update(),
                NAMESPACE.delete(
                        "Deletes a namespace that has no data and is no user's home.",
                        "namespace delete shop"));
    }

    static String path(String name) {
        return "/namespaces/" + AdminClient.encodeSegment(name);
    }

    private static Subcommand create() {
        return NAMESPACE
                .create(
                        "Creates a namespace. 'mainstay team create' also adds a virtual host and a user.",
                        "namespace create shop --quota topics=50",
                        List.of(QuotaOptions.FIELD))
                .printing("created namespace {name}");
    }

    private static Subcommand update() {
        return NAMESPACE
                .putIfPresent(
                        "Changes quotas of a namespace. Omitted quotas are kept, and a lower quota deletes nothing.",
                        "namespace update shop --quota partitions=200 --quota jobs=none",
                        List.of(QuotaOptions.FIELD))
                .printing("updated namespace {name}");
    }
}
