package io.mainstay.kernel.archive;

import io.mainstay.common.codec.Encoded;
import io.mainstay.kernel.group.engine.LogMarker.Mark;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// One consistent cut of all raft groups, and the log objects that lead to it from the previous one.
/// With a base it is a *restore point*.
///
/// @param previous the point whose ends the logs continue; [PointId#NONE] for the first of an archive
/// @param chain the first point since which the logs have no gap
/// @param logs in the order in which they are replayed
/// @param base the newest complete base backup of the chain; null until it has one
/// @param bytesSinceBase the size of the logs since that base began
@Encoded
public record ArchivePoint(
        String cluster,
        PointId id,
        PointId previous,
        PointId chain,
        Cut cut,
        List<LogObject> logs,
        @Nullable Base base,
        long bytesSinceBase) {

    /// @param timeMs a wall clock time just after the cut, so that it has no later write
    /// @param ends the end of each group's log
    /// @param stale the groups that had no leader. Their ends are those of an earlier cut
    /// @param warning names the data of the stale groups; empty if they store nothing
    /// @param node the raft id of the node that took the cut, whose place a restored node takes
    /// @param directory the id of that node's data directory
    /// @param initialGroups the number of data groups that the cluster was bootstrapped with
    /// @param isFinal whether the cluster had stopped acknowledging writes for a promotion
    @Encoded
    public record Cut(
            long timeMs,
            Map<Integer, Mark> ends,
            List<Integer> stale,
            String warning,
            int node,
            String directory,
            int initialGroups,
            boolean isFinal) {}

    /// @param name the key below the archive's `logs/`
    /// @param crc the CRC32C of the object
    @Encoded
    public record LogObject(String name, int bytes, long crc) {}

    /// @param after the last point before the backup began; also its name
    /// @param timeMs the time of that point
    @Encoded
    public record Base(PointId after, long timeMs, long bytes) {}

    ArchivePoint withBase(Base newBase, long bytesSince) {
        return new ArchivePoint(cluster, id, previous, chain, cut, logs, newBase, bytesSince);
    }

    long logBytes() {
        return logs.stream().mapToLong(LogObject::bytes).sum();
    }
}
