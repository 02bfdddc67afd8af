package io.mainstay.server.upgrade;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.MetaBootstrap;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Raises the format level before any domain starts, so that none has to write an older format.
///
/// A single node goes to the newest level. A cluster goes to [FormatLevel#MINIMUM], and waits there
/// for `cluster finalize`. Each starting node may propose that, because a repeated raise has no effect.
///
/// @param release the user-visible version of this program
public record FormatLevelRaiser(
        ClusterManager cluster, RaftGroup meta, PlacementMachine placement, String release) {

    private static final Logger LOG = LoggerFactory.getLogger(FormatLevelRaiser.class);
    private static final long RETRY_MS = 200;

    /// Returns once this node has applied the raise. Waits for a quorum indefinitely, like the start.
    ///
    /// @param isRestored whether this node is alone, although `meta` may list the members of the original
    /// @throws IOException with a user-facing message, if the level is too low for a rolling upgrade
    public void raise(boolean isRestored) throws IOException, InterruptedException {
        int target =
                isRestored || cluster.members().byNode().size() < 2
                        ? FormatLevel.NEWEST
                        : FormatLevel.MINIMUM;
        while (placement.formatLevel() < target) {
            // This node may have been down while the others were finalized.
            if (awaitCurrentLevel() && placement.formatLevel() < target) {
                requireNoRunningPredecessor();
                LOG.info("Raising the format level from {} to {}", placement.formatLevel(), target);
                MetaBootstrap.raiseFormatLevel(meta, target, release).join();
            }
            if (placement.formatLevel() < target) {
                requireHealthyReplica();
                TimeUnit.MILLISECONDS.sleep(RETRY_MS);
            }
        }
    }

    private boolean awaitCurrentLevel() {
        CompletableFuture<Boolean> isCurrent = new CompletableFuture<>();
        meta.awaitReadable(() -> isCurrent.complete(true), _ -> isCurrent.complete(false));
        return isCurrent.join();
    }

    private void requireHealthyReplica() throws IOException {
        if (meta.status().role() == RaftGroup.Role.FENCED) {
            throw new IOException(
                    "Cannot raise the format level: raft group meta has failed; see the log");
        }
    }

    /// Its operator may still want to roll back, and nodes of even earlier releases may run beside it.
    private void requireNoRunningPredecessor() throws IOException {
        List<String> names =
                cluster.link().peersOfPreviousRelease().stream().map(cluster::nameOf).toList();
        if (!names.isEmpty()) {
            throw new IOException(
                    "Release 0.4.0 runs on %s, and its upgrade is not finalized (format level %d). Start 0.4.0 on this node, and run 'mainstay cluster finalize' first. Or stop all nodes, and start this release on each"
                            .formatted(String.join(", ", names), placement.formatLevel()));
        }
    }
}
