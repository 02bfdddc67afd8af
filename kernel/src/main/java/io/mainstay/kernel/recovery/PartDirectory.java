package io.mainstay.kernel.recovery;

import io.mainstay.common.Check;
import io.mainstay.kernel.cluster.ClusterDirectory;
import io.mainstay.kernel.cluster.RestorePart;
import io.mainstay.kernel.cluster.RestorePartFile;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;

import org.apache.kafka.common.Uuid;

import java.io.IOException;
import java.util.Map;

/// Turns the restored raft groups of one [RestorePart] into the data directory of a node. Each method
/// needs a stopped node, and is durable on return.
///
/// Part 1 has the groups of which every node has a replica, and becomes a new cluster. The other
/// parts have only placed groups, and learn their node and cluster ids when they join it.
public record PartDirectory(Platform platform, int segmentBytes) {

    /// The raft id under which a part is verified, before it has joined.
    public static final int PROVISIONAL_NODE = GroupKind.SCRATCH.size();

    /// Prepares part 1.
    ///
    /// @param remoteGroups the number of the part that has each placed group of the other parts
    /// @param release the user-visible version of this program
    public void formCluster(RestorePart part, Map<Integer, Integer> remoteGroups, String release)
            throws IOException {
        int dataGroups = RaftGroupsConfig.DEFAULT.dataGroups();
        ForceNewCluster.MetaState meta;
        try (SegmentedJournal journal = openJournal()) {
            meta = ForceNewCluster.readMeta(platform, journal, dataGroups);
        }
        var entry = new PartsMetaEntry(NodeIdentity.read(platform.disk()), meta, part, release);
        try (SegmentedJournal journal = openJournal()) {
            ForceNewCluster.appendToMeta(platform, journal, entry.toProposal(remoteGroups));
        }
        try (SegmentedJournal journal = openJournal()) {
            ForceNewCluster.run(platform, journal, dataGroups, remoteGroups.keySet());
        }
        NodeIdentity.markFormatLevel(platform.disk(), FormatLevel.NEWEST);
        ClusterDirectory.markFirstPart(platform.disk());
    }

    /// Prepares any other part.
    public void prepareJoin(RestorePart part) throws IOException {
        assignIds(
                PROVISIONAL_NODE,
                NodeIdentity.randomUuid(platform).toString(),
                NodeIdentity.randomUuid(platform));
        NodeIdentity.markFormatLevel(platform.disk(), FormatLevel.NEWEST);
        RestorePartFile.write(platform.disk(), part);
    }

    /// Makes the directory that of an ordinary member. After a crash, the join and this are repeated.
    public void completeJoin(RaftGroupsConfig joined) throws IOException {
        RaftGroupsConfig.JoinInfo ids = Check.present(joined.joinInfo(), "the node has not joined");
        assignIds(joined.nodeId(), ids.cluster(), Uuid.fromString(ids.directory()));
        RestorePartFile.delete(platform.disk());
    }

    private void assignIds(int node, String cluster, Uuid directory) throws IOException {
        NodeIdentity old = NodeIdentity.read(platform.disk());
        new NodeIdentity(
                        NodeIdentity.FORMAT, node, 0, old.serviceGroups(), cluster, directory, true)
                .hosting(old.dataGroups(), old.hostedDataReplicas().keySet())
                .write(platform.disk());
        try (SegmentedJournal journal = openJournal()) {
            ForceNewCluster.takeOverPlacedGroups(platform, journal);
        }
    }

    private SegmentedJournal openJournal() throws IOException {
        return SegmentedJournal.open(new JournalConfig(segmentBytes, 0), platform);
    }
}
