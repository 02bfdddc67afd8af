package io.mainstay.kernel.group;

/// Whether a majority of a raft group's voters has disk space for writes, as known to one replica.
public enum DiskQuorum {
    /// Only this node's own disk decides whether it accepts a write.
    OWN_DISK_DECIDES,
    /// The other voters that respond and have space are a majority, so they can take over.
    OTHERS_HAVE_SPACE,
    /// Every possible majority includes a node that is low on disk.
    MAJORITY_IS_LOW
}
