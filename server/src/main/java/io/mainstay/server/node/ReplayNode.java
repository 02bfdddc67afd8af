package io.mainstay.server.node;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.cluster.MembersMachine;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Discards;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.NodeCore.MachineListener;
import io.mainstay.server.objectstore.NodeTiering;

import java.io.IOException;

/// The running raft groups of a directory into which an archive is replayed. It has no peers, ports
/// or started domains.
///
/// @param parts the resources to close, in reverse order
public record ReplayNode(
        RaftGroups groups, Journal journal, MemoryTree memory, CloseableStack parts)
        implements AutoCloseable {

    /// The caller holds the directory's lock.
    public static ReplayNode open(NodeConfig config) throws IOException {
        CloseableStack parts = new CloseableStack();
        try {
            MemoryTree memory = MemoryTree.ofJvm(config.values().number("memory.state-bytes"));
            Platform platform = RealPlatform.at(config.dataDir(), memory);
            SegmentedJournal journal =
                    SegmentedJournal.open(
                            config.journal().on(platform.disk().totalBytes()), platform);
            parts.add(journal);
            NodeServices services = new NodeServices();
            services.register(MemoryTree.class, memory);
            services.register(Discards.class, new Discards(platform.clock()));
            services.register(HealthChecks.class, new HealthChecks());
            parts.add(new NodeTiering(config.values(), platform, services));
            RaftGroups groups =
                    new NodeMachines(
                                    config,
                                    groupsConfig(platform, journal),
                                    platform,
                                    services,
                                    new MembersMachine())
                            .openGroups(journal, PeerLink.NONE, MachineListener.NONE);
            parts.add(groups);
            groups.requireLoaded();
            groups.start();
            return new ReplayNode(groups, journal, memory, parts);
        } catch (IOException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    private static RaftGroupsConfig groupsConfig(Platform platform, Journal journal)
            throws IOException {
        NodeIdentity identity = NodeIdentity.read(platform.disk());
        RaftGroupsConfig usual =
                NodeCoreOpener.groupsConfig(
                        Math.max(1, identity.dataGroups()), journal.stats().segmentBytes());
        return new RaftGroupsConfig(
                identity.nodeId(),
                usual.dataGroups(),
                identity.serviceGroups(),
                false,
                usual.snapshotLogBytes(),
                usual.snapshotInterval(),
                usual.maxPendingBytes());
    }

    @Override
    public void close() {
        parts.close();
    }
}
