package io.mainstay.server.backup;

import io.mainstay.cli.VersionCommand;
import io.mainstay.kernel.cluster.ClockKeeper;
import io.mainstay.kernel.cluster.RestorePart;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.recovery.ForceNewCluster;
import io.mainstay.kernel.recovery.PartDirectory;
import io.mainstay.kernel.timer.RetentionClock;
import io.mainstay.platform.Platform;
import io.mainstay.server.directory.RestoreMarker;
import io.mainstay.server.upgrade.NewDirectoryMarker;

import java.io.IOException;
import java.util.Map;

/// Makes a new cluster, or a part of one, of the replicas in a locked data directory. Each method is
/// durable on return.
public record RestoreFinisher(Platform platform, int segmentBytes) {

    /// Records when the data was last in use, so that the time since counts as downtime.
    public void setLastTime(long timeMs) throws IOException {
        ClockKeeper.write(platform.disk(), new RetentionClock.State(timeMs, 0, 0));
    }

    /// For the replicas of a node that had no peers, which keep their voters.
    void finishStandalone() throws IOException {
        try (SegmentedJournal journal = openJournal()) {
            ForceNewCluster.runStandalone(platform, journal);
        }
        mark(true);
    }

    /// Drops the other voters of the original cluster, which are not members of the new one.
    public void finishCluster() throws IOException {
        try (SegmentedJournal journal = openJournal()) {
            ForceNewCluster.run(platform, journal, RaftGroupsConfig.DEFAULT.dataGroups());
        }
        mark(true);
    }

    /// @param remoteGroups the number of the part that has each placed group of the other parts
    public void finishPart(RestorePart part, Map<Integer, Integer> remoteGroups)
            throws IOException {
        PartDirectory directory = new PartDirectory(platform, segmentBytes);
        if (part.isFirst()) {
            directory.formCluster(part, remoteGroups, VersionCommand.version());
        } else {
            directory.prepareJoin(part);
        }
        mark(part.isFirst());
    }

    private void mark(boolean hasMeta) throws IOException {
        if (hasMeta) {
            RestoreMarker.write(platform.disk());
        } else {
            RestoreMarker.writeForPart(platform.disk());
        }
        NewDirectoryMarker.write(platform.disk());
    }

    public SegmentedJournal openJournal() throws IOException {
        return SegmentedJournal.open(new JournalConfig(segmentBytes, 0), platform);
    }
}
