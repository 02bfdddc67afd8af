package io.mainstay.server.node;

import io.mainstay.common.NodeOutage;
import io.mainstay.common.NodeServices;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.platform.Platform;
import io.mainstay.server.config.DrillSettings;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.health.MonitoredNode;
import io.mainstay.server.node.NodeCoreOpener.Purpose;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// A node without its heads (protocol listeners): the locked data directory, the journal, the raft
/// groups and the domains (feature modules), all ready. It is not reachable from outside the
/// process, and no lease expires before the domains are [opened][Domain#onListening].
///
/// @param services the services that the domains provide
/// @param domains in start order
/// @param cluster this node's cluster membership
/// @param parts the resources to close, in reverse order
public record NodeCore(
        Platform platform,
        SegmentedJournal journal,
        RaftGroups groups,
        NodeServices services,
        List<Domain> domains,
        ClusterManager cluster,
        CloseableStack parts)
        implements MonitoredNode, AutoCloseable {

    /// Receives the state machines of a replica before they have any state.
    interface MachineListener {
        MachineListener NONE = (_, _) -> {};

        void onCreated(GroupInfo group, List<StateMachine<?, ?>> machines);
    }

    /// Opens or creates the data directory. Returns when every previously acknowledged change is
    /// visible again.
    ///
    /// @throws IOException with a user-facing message, after closing everything that was opened
    static NodeCore open(NodeConfig config) throws IOException {
        return open(config, new NodeServices());
    }

    /// Like [#open(NodeConfig)], with the services that the node itself provides to its domains.
    static NodeCore open(NodeConfig config, NodeServices services) throws IOException {
        try (StartupProgressLogger progress = new StartupProgressLogger()) {
            return NodeCoreOpener.open(
                    DrillSettings.applyIfMarked(config),
                    services,
                    progress,
                    Purpose.TRIAL,
                    MachineListener.NONE);
        }
    }

    /// Like [#open(NodeConfig, Services)], for a node that will serve clients.
    ///
    /// @param progress receives the startup steps
    static NodeCore open(NodeConfig config, NodeServices services, StartupProgressLogger progress)
            throws IOException {
        return NodeCoreOpener.open(config, services, progress, Purpose.SERVE, MachineListener.NONE);
    }

    /// Starts only the raft groups, without waiting for them or joining a cluster.
    static NodeCore openWithoutDomains(NodeConfig config, MachineListener listener)
            throws IOException {
        try (StartupProgressLogger progress = new StartupProgressLogger()) {
            return NodeCoreOpener.open(
                    config, new NodeServices(), progress, Purpose.INSPECT, listener);
        }
    }

    /// Returns a future for the reason why the node must be closed: its removal from the cluster, or
    /// a [RestartRequiredException].
    CompletableFuture<IOException> shutdownRequested() {
        CompletableFuture<IOException> reason = new CompletableFuture<>();
        cluster.removed().thenAccept(message -> reason.complete(new NodeStartException(message)));
        groups.restartRequested()
                .thenAccept(group -> reason.complete(new RestartRequiredException(group)));
        return reason;
    }

    /// Starts placing replicas, which a trial start does not.
    void startPlacement() {
        PlacementService service = services.get(PlacementService.class);
        parts.add(service);
        service.start(platform.threads());
    }

    /// Whether the node is of no use while this replica has no leader. That is not so for a data group
    /// that is moving, or that only some of the nodes host, nor for the keyspace.
    boolean isEssential(RaftGroup replica) {
        if (!replica.info().isPlaced()) {
            return replica.info().kind() != GroupKind.KEYSPACE;
        }
        DataGroup group = services.get(DataGroupsMachine.class).view().find(replica.id());
        if (group == null || !group.isActive() || !replica.info().isData()) {
            return false;
        }
        Set<Integer> members = cluster.members().byNode().keySet();
        return !group.isAdopted() || (!group.moving() && group.replicas().containsAll(members));
    }

    /// Whether the node serves clients: every essential raft group has a leader, on any node,
    /// the journal accepts writes, and the node has no [#outage].
    @Override
    public boolean isReady() {
        return !journal.hasFailed()
                && outage() == NodeOutage.NONE
                && groups.hosted().stream()
                        .filter(this::isEssential)
                        .allMatch(
                                group ->
                                        group.status().role().hasLeader()
                                                && (group.info().isPlaced()
                                                        || !group.isOutdated()));
    }

    /// See [io.mainstay.kernel.cluster.VitalsMonitor.Resources].
    boolean hasReplicaFault() {
        return journal.hasFailed()
                || groups.hosted().stream()
                        .anyMatch(group -> !group.info().isPlaced() && group.isOutdated());
    }

    @Override
    public void close() {
        parts.close();
    }
}
