package io.mainstay.kernel.group;

/// Behaviour that nodes of the previous release lack, and that `mainstay cluster finalize` enables.
/// Until then a new feature is rejected, and entries are applied as that release applies them.
///
/// The constants are not stored. Delete one, with its checks, once no supported release lacks it.
public enum Feature {
    /// A Kafka resource that has lost its last ALLOW stays closed.
    CLOSED_RESOURCES(FormatLevel.V0_5),

    /// The ACLs of a topic also protect the topics that hold its retries and dead letters.
    PROTECTED_COPIES(FormatLevel.V0_5),

    /// The minimum replication factor applies to all raft groups, not only to new queues and topics.
    MIN_FACTOR_FOR_ALL(FormatLevel.V0_5),

    /// Messages stop above the disk watermark, and namespaces have the quota `disk-bytes`.
    DISK_LIMITS(FormatLevel.V0_5),
    /// Deleting a namespace also deletes its root znode, offsets topic, transactional ids, key stores and old routes.
    NAMESPACE_CLEANUP(FormatLevel.V0_5),

    /// The role that reads status and metrics, but no stored data.
    MONITOR_ROLE(FormatLevel.V0_5),

    /// In a new cluster, the Nacos namespace `default` is not an alias of `public`.
    SEPARATE_NACOS_DEFAULT(FormatLevel.V0_5),

    /// Every node uploads its logs to the archive.
    LOG_ARCHIVE(FormatLevel.V0_5),

    /// Every node can keep the gateway's rate limits for the cluster.
    SHARED_RATE_LIMITS(FormatLevel.V0_5),

    /// The limits of a Redis script grow with the smallest heap.
    SCALED_SCRIPT_LIMITS(FormatLevel.V0_5),

    /// The id of a half message is scoped to its virtual host and user.
    SCOPED_HALF_MESSAGES(FormatLevel.V0_5),

    /// The publisher name of a deduplicated message is scoped to its user.
    SCOPED_PUBLISHERS(FormatLevel.V0_5),

    /// A topic or queue with one replica can acknowledge messages before they are synced.
    ASYNC_FLUSH(FormatLevel.V0_5),

    /// Stored state may use the heap that was kept for a second copy during a catch-up.
    FULL_HEAP(FormatLevel.V0_5),

    /// Role mappings for the users of identity providers, and sessions that every node knows.
    STORED_LOGINS(FormatLevel.V0_5),

    /// A coordinator reports the partitions that are assigned to the members of its consumer groups.
    GROUP_ASSIGNMENTS(FormatLevel.V0_5),

    /// An offset reset can give each partition its own offset.
    PARTITION_OFFSET_RESET(FormatLevel.V0_5),

    /// A job that is replaced keeps its last run.
    KEPT_LAST_RUN(FormatLevel.V0_5),

    /// Every node tells the others whether it is about to stop.
    STOP_TURNS(FormatLevel.V0_5);

    private final int level;

    Feature(int level) {
        this.level = level;
    }

    /// Returns the [FormatLevel] with which the feature's commands are written.
    public int level() {
        return level;
    }
}
