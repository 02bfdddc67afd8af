package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/// Joins a data directory with a [RestorePartFile] to the cluster that part 1 has started. It never
/// bootstraps a cluster. Repeating a join gives the same result.
///
/// @param name the node name that the operator configured; empty for none
public record PartJoiner(Platform platform, String name, String release) {

    /// See [ClusterManager#join] for the parameters.
    ///
    /// @return the node's ids in the cluster
    public RaftGroupsConfig join(
            @Nullable JoinTarget to, @Nullable SeedNodes seeds, AdvertisedPeerAddress own)
            throws IOException {
        RestorePart part = RestorePartFile.read(platform.disk());
        if (to != null) {
            return join(to, own.resolveFor(to), part);
        }
        AtomicReference<RaftGroupsConfig> joined = new AtomicReference<>();
        if (seeds == null
                || !new SeedDiscovery(seeds)
                        .discoverAndJoin(seed -> joined.set(join(seed, seeds.own(), part)))) {
            throw new IOException(
                    "This data directory holds part %s of a restore, and must join the node with part 1. Start that node first, and this one with the --join and --token from its 'mainstay cluster invite', or with the same cluster.nodes"
                            .formatted(part.label()));
        }
        return Check.present(joined.get(), "no join result");
    }

    private RaftGroupsConfig join(JoinTarget to, String own, RestorePart part) throws IOException {
        return ClusterJoiner.join(
                platform,
                to,
                name,
                own,
                release,
                platform.memory().heapBytes(),
                RaftGroupsConfig.DEFAULT,
                false,
                part);
    }
}
