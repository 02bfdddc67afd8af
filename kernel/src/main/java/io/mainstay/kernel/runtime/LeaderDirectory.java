package io.mainstay.kernel.runtime;

/// The leaders of raft groups, as other nodes report them. Thread-safe.
public interface LeaderDirectory {

    /// Whether the cluster's format level allows the reports.
    boolean isShared();

    /// Returns the node that leads a group, or -1 if none is known.
    int leader(int group);
}
