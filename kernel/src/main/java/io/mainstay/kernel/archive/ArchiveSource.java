package io.mainstay.kernel.archive;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// The cluster as its archiver sees it. Thread-safe. An [IOException] has a user-facing message.
public interface ArchiveSource {

    /// @param ids the raft groups that a cut must have
    /// @param initialCount the number of data groups that the cluster was bootstrapped with
    record Groups(List<Integer> ids, int initialCount) {}

    /// Reads the applied state of `meta`.
    ///
    /// @throws IOException if the cluster cannot be archived
    Groups groups() throws IOException;

    /// Returns the node that leads a group, or -1.
    int leader(int group);

    /// Returns the reachable nodes, including this one.
    Set<Integer> nodes();

    /// Returns the warning for a cut without these leaderless groups; empty if they store nothing.
    ///
    /// @throws IOException if cuts must wait for them
    String describeStale(List<Integer> groups) throws IOException;

    /// Writes a backup of all groups, and returns its size. Blocks.
    long writeBase(PointId name, BooleanSupplier isCancelled) throws IOException;

    /// Keeps the objects of tiered storage that were in use at or after a time. Blocks.
    void holdTieredObjects(long sinceMs) throws IOException;
}
