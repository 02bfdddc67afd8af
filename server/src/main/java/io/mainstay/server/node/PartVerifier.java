package io.mainstay.server.node;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.PeerRpcTransport;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.server.config.NodeConfig;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Verifies one part of a restore: loads the snapshots of its raft groups, and applies their logs.
///
/// Unlike [RestoreVerifier] it starts no domain, since those need the other parts.
public final class PartVerifier {
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

    private PartVerifier() {}

    /// @return the part's segments that are only in the object store
    /// @throws IOException with a user-facing message if a node could not serve the part
    public static List<RemoteSegment> verify(NodeConfig config) throws IOException {
        try (NodeCore core = NodeCore.openWithoutDomains(config, NodeCore.MachineListener.NONE)) {
            awaitApplied(core.groups());
            return evictedSegments(core);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while verifying the restored part");
        }
    }

    private static void awaitApplied(RaftGroups groups) throws IOException, InterruptedException {
        Predicate<RaftGroup> isRestored =
                group -> groups.hasBootstrapped() || group.info().isPlaced();
        long before = -1;
        while (!groups.awaitReady(STALL_TIMEOUT, isRestored)) {
            if (groups.newerFormatError() instanceof String error) {
                throw new IOException(error);
            }
            long applied =
                    groups.hosted().stream()
                            .mapToLong(group -> group.status().appliedOffset())
                            .sum();
            if (applied == before) {
                throw new IOException(
                        "its raft groups made no progress for %d s"
                                .formatted(STALL_TIMEOUT.toSeconds()));
            }
            before = applied;
        }
        groups.requireLoaded();
    }

    private static List<RemoteSegment> evictedSegments(NodeCore core) {
        RaftGroups groups = core.groups();
        PeerRpc alone =
                new PeerRpc(
                        new PeerRpcTransport(
                                core.cluster().calls(), CallKind.RPC, groups.nodeId(), Set::of));
        try (ServiceRuntime runtime =
                new ServiceRuntime(
                        groups::addReplicaListener, () -> 0, alone, core.platform().clock())) {
            TieredStorage tiers = core.services().get(TieredStorage.class);
            tiers.start(runtime);
            return tiers.evictedSegments();
        }
    }
}
