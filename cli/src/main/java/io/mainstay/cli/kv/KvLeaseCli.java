package io.mainstay.cli.kv;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay kv lease`
@Command(
        name = "lease",
        description = "Manages etcd's leases and Consul's sessions.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay kv lease list --store etcd"})
final class KvLeaseCli extends CommandGroup {
    private static final Resource LEASES =
            Resource.keyed(
                    "lease {id}",
                    "/kv/leases",
                    Resource.Scope.NAMESPACE,
                    new Resource.Key("LEASE", "id", "The id, as 'list' prints it."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                LEASES.list(
                                "Lists leases.",
                                "kv lease list --store etcd",
                                "id",
                                "ttl ms=ttlMs",
                                "keys",
                                "first key=firstKey")
                        .followingCursors()
                        .query(KvCli.STORE),
                LEASES.show("Shows a lease.", "kv lease show --store etcd 694d77aa9e38260f")
                        .atCursor()
                        .query(KvCli.STORE),
                LEASES.delete(
                                "Revokes a lease, and deletes or releases its keys.",
                                "kv lease delete --store etcd 694d77aa9e38260f --yes")
                        .confirming("The client of lease {id} loses its locks and keys.")
                        .query(KvCli.STORE));
    }
}
