package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.JoinClient;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.platform.Disk;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Detects that this node was removed from its cluster. Peers reject the connections of a removed
/// node, so it probes disconnected peers through their unauthenticated [BootstrapEndpoint].
final class MembershipCheck {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipCheck.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// The timeout for a peer that is known to be up, which may be slow on a busy machine.
    private static final Duration REACHABLE_PEER_TIMEOUT = Duration.ofSeconds(10);

    static final String REMOVED_MESSAGE =
            "This node was removed from its cluster, or the cluster was recovered or restored without it. To rejoin as a new node, start it with --discard, which moves"
                    + " the old data aside. Keep that data if it has writes that the cluster has lost";

    private final Disk disk;
    private final TcpPeerLink link;
    private final NodeKeyManager keys;
    private final MembersMachine machine;
    private final RaftGroups groups;
    private final CompletableFuture<String> removed;
    private final RemovalProbeSchedule schedule = new RemovalProbeSchedule();

    /// @param removed completed with a user-facing message when this node was removed
    MembershipCheck(
            Disk disk,
            TcpPeerLink link,
            NodeKeyManager keys,
            MembersMachine machine,
            RaftGroups groups,
            CompletableFuture<String> removed) {
        this.disk = disk;
        this.link = link;
        this.keys = keys;
        this.machine = machine;
        this.groups = groups;
        this.removed = removed;
    }

    /// Called once a second.
    ///
    /// @param others the last known peer addresses, by node id
    void tick(Map<Integer, String> others) {
        if (removed.isDone()) {
            return;
        }
        Map<Integer, RemovalProbeSchedule.LinkState> linkStates = new HashMap<>();
        others.keySet().forEach(node -> linkStates.put(node, linkState(node)));
        List<Integer> toProbe = schedule.peersToProbe(linkStates, groups.meta().hasLiveLeader());
        if (groups.directoryId().equals(machine.members().former().get(groups.nodeId()))
                || others.entrySet().stream()
                        .filter(other -> toProbe.contains(other.getKey()))
                        .anyMatch(other -> probeReportsRemoval(other.getKey(), other.getValue()))) {
            markRemoved();
            removed.complete(REMOVED_MESSAGE);
        }
    }

    private RemovalProbeSchedule.LinkState linkState(int node) {
        if (link.isConnected(node)) {
            return RemovalProbeSchedule.LinkState.CONNECTED;
        }
        return link.isRejectedBy(node)
                ? RemovalProbeSchedule.LinkState.REJECTED
                : RemovalProbeSchedule.LinkState.UNREACHABLE;
    }

    /// The type of the removal probe. It follows an empty token, which distinguishes the probe from
    /// a join request. See [SeedStatus#encodeRequest].
    static final int REQUEST_TYPE = 2;

    /// Encodes the request that checks whether a data directory was removed from the cluster.
    static ByteBuffer encodeRequest(String directoryId) {
        return new FieldWriter(64)
                .bytes(new byte[0])
                .number(REQUEST_TYPE)
                .text(directoryId)
                .finish();
    }

    /// @param request positioned after the request type
    static ByteBuffer encodeResponse(FieldReader request, ClusterMembers members) {
        return new FieldWriter(16).flag(members.former().containsValue(request.text())).finish();
    }

    /// Probes one peer. Returns false if it does not respond or knows of no removal.
    private boolean probeReportsRemoval(int node, String address) {
        Duration timeout = link.isRejectedBy(node) ? REACHABLE_PEER_TIMEOUT : TIMEOUT;
        ByteBuffer request = encodeRequest(groups.directoryId());
        try {
            ByteBuffer response =
                    JoinClient.call(
                            PeerAddressBook.parseAddress(address),
                            keys.caFingerprint(),
                            request,
                            timeout);
            return new FieldReader(response).flag();
        } catch (IOException | RuntimeException unreachable) {
            return false;
        }
    }

    private void markRemoved() {
        try {
            ClusterDirectory.markRemoved(disk);
        } catch (IOException e) {
            LOG.warn("Cannot record this node's removal in the data directory: {}", e.toString());
        }
    }
}
