package io.mainstay.kernel.cluster;

import static io.mainstay.kernel.cluster.MemberCommandSubmitter.requireSuccess;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.placement.NodeRoles;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Keeps this node's entry among the members in `meta` current: its address, listeners, zone, roles,
/// heap and release.
final class OwnMemberPublisher {

    private final ClusterManager cluster;
    private final String release;
    private final MemoryTree memory;
    private volatile FeatureGate features = FeatureGate.at(FormatLevel.MINIMUM);
    private volatile String zone = "";
    private volatile NodeRoles roles = NodeRoles.ALL;
    private volatile SortedMap<String, String> clients = new TreeMap<>();
    private volatile boolean isStartPublished;
    private volatile CompletableFuture<?> publishing = CompletableFuture.completedFuture(null);

    OwnMemberPublisher(ClusterManager cluster, String release, MemoryTree memory) {
        this.cluster = cluster;
        this.release = release;
        this.memory = memory;
    }

    void setFeatures(FeatureGate gate) {
        features = gate;
        memory.useCapacityWhen(() -> gate.isEnabled(Feature.FULL_HEAP));
    }

    /// Limits the stored state to what the other members have published.
    void followSmallestPeer(int self) {
        ClusterMembers members = cluster.members();
        memory.setSmallestPeer(
                members.smallestOfPeers(self, ClusterMember::heapBytes),
                members.smallestOfPeers(self, ClusterMember::capacityBytes));
    }

    void setZone(String name) {
        zone = name;
    }

    void setRoles(NodeRoles configured) {
        roles = configured;
    }

    void setListeners(Map<String, String> listeners) {
        clients = new TreeMap<>(listeners);
    }

    void publishStart(String own) {
        publishing = publish(own);
    }

    /// Compares with the stored member each time, because an update may have failed.
    void republishIfOutdated(int self) {
        ClusterMember known = cluster.members().byNode().get(self);
        if (known == null || !publishing.isDone()) {
            return;
        }

        if (!isStartPublished && !cluster.address().isEmpty()) {
            publishStart(cluster.address());
        } else if (!known.listeners().equals(clients) || !known.equals(withHeapAndRoles(known))) {
            publishing =
                    cluster.updateMember(
                            self, member -> withHeapAndRoles(member.withListeners(clients)));
        }
    }

    boolean areRolesPublished(int self) {
        return !(cluster.members().byNode().get(self) instanceof ClusterMember known)
                || known.roles().equals(withHeapAndRoles(known).roles());
    }

    CompletableFuture<ClusterMember> publish(String own) {
        int self = cluster.groups().nodeId();
        MemberCommandSubmitter commands = cluster.commands();
        return requireSuccess(
                        cluster.members().byNode().containsKey(self)
                                ? commands.update(
                                        self, known -> ownMember(own, listenersAndFlags(known)))
                                : commands.submit(
                                        new MemberCommand.Started(ownMember(own, clients))))
                .thenApply(
                        member -> {
                            isStartPublished = true;
                            return member;
                        });
    }

    /// Only the first update after a start ends a drain.
    private SortedMap<String, String> listenersAndFlags(ClusterMember known) {
        return isStartPublished
                ? known.withListeners(clients).clients()
                : known.clientsAfterRestart(clients);
    }

    private ClusterMember ownMember(String own, SortedMap<String, String> listenersAndFlags) {
        return withHeapAndRoles(
                new ClusterMember(
                        cluster.groups().nodeId(),
                        cluster.name(),
                        cluster.groups().directoryId(),
                        own,
                        listenersAndFlags,
                        zone,
                        release,
                        FormatLevel.NEWEST));
    }

    private ClusterMember withHeapAndRoles(ClusterMember member) {
        // The previous release would take the capacity for a listener.
        long capacity = features.isEnabled(Feature.FULL_HEAP) ? memory.capacityBytes() : 0;
        return member.withHeapBytes(memory.heapBytes())
                .withCapacityBytes(capacity)
                .withRoles(roles);
    }
}
