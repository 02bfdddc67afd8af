package io.mainstay.kernel.group;

/// Identifies a state machine of a raft group in commands, snapshots and digests. The numbers are
/// stored on disk and are never reused.
public enum MachineId {
    /// The kernel's own state in `meta`: members and the slot map.
    PLACEMENT(1, FormatLevel.FIRST),
    /// Users, namespaces, permissions.
    ACCESS(2, FormatLevel.FIRST),
    /// Services and their instances.
    REGISTRY(3, FormatLevel.FIRST),
    /// Virtual hosts, exchanges, queues, bindings, permissions, policies of messaging; in `meta`.
    TOPOLOGY(4, FormatLevel.FIRST),
    /// The messages of queues; in the data groups.
    QUEUES(5, FormatLevel.FIRST),
    /// A tree of znodes with its sessions.
    COORDINATION(6, FormatLevel.CLUSTERS),
    /// The nodes of the cluster; in `meta`.
    MEMBERS(7, FormatLevel.CLUSTERS),
    /// Routes of the gateway; in `meta`.
    ROUTES(8, FormatLevel.CLUSTERS),
    /// Global transactions and their branches; in the data groups.
    TRANSACTIONS(10, FormatLevel.CLUSTERS),
    /// Row locks of Seata branch transactions; in the group of their database.
    ROW_LOCKS(11, FormatLevel.AUTHORITIES),
    /// Topics and the placement of their partitions; in `meta`.
    TOPICS(12, FormatLevel.CLUSTERS),
    /// Partitions of topics; in the data groups.
    LOGS(13, FormatLevel.CLUSTERS),
    /// Consumer groups and their committed offsets; in the data groups.
    CONSUMERS(14, FormatLevel.CLUSTERS),
    /// Transactional producers and their transactions; in the data groups.
    PRODUCERS(15, FormatLevel.CLUSTERS),
    /// Scheduled calls to services; in the first data group.
    JOBS(16, FormatLevel.TOOLS),
    /// ACLs of topics; in `meta`.
    ACLS(17, FormatLevel.TOOLS),
    /// Per-node quotas for clients of topics; in `meta`.
    QUOTAS(18, FormatLevel.TOOLS),
    /// The progress of share groups in partitions; in the data groups.
    SHARES(19, FormatLevel.TOOLS),
    /// Settings of consumer groups and share groups; in `meta`.
    GROUP_SETTINGS(20, FormatLevel.TOOLS),
    /// Subscribers of transactional message topics; in the first data group.
    MESSAGE_TOPICS(21, FormatLevel.TOOLS),
    /// Discrepancies between services and the transaction log; in the first data group.
    FINDINGS(22, FormatLevel.TOOLS),
    /// The intended placement of the data groups; in `meta`.
    DATA_GROUPS(23, FormatLevel.V0_3),
    /// Configuration documents; in the first services group.
    DOCUMENTS(24, FormatLevel.V0_3),
    /// The key that signs login tokens; in `meta`.
    SIGNING_KEY(26, FormatLevel.V0_3),
    /// The segments that a raft group has in the object store; in the data groups.
    TIERS(30, FormatLevel.V0_3),
    /// Locks of orderly consumers on partitions; in the data groups.
    QUEUE_LOCKS(31, FormatLevel.V0_3),
    /// The keys of the Redis protocol; in the keyspace group and the keys groups.
    KEYSPACE(36, FormatLevel.V0_3),
    /// The initial voters of the keyspace group; in `meta`.
    KEYSPACE_GROUP(37, FormatLevel.V0_3),
    /// The cursors of RocketMQ's pop consumers; in the data groups.
    POP(34, FormatLevel.V0_3),
    /// MQTT sessions, wills and retained messages; in the first data group.
    MQTT(39, FormatLevel.V0_3),
    /// The rows of declared tables; in `meta`.
    TABLES(40, FormatLevel.V0_4),
    /// The raft groups of each namespace's Redis keys; in the keyspace group.
    KEY_DIRECTORY(50, FormatLevel.V0_4),
    /// The shard of each registry slot; in `meta`.
    REGISTRY_SHARDS(41, FormatLevel.V0_4),
    /// The keys and leases of etcd and Consul; in the first services group.
    KV(42, FormatLevel.V0_4),
    /// Role mappings, sessions and LDAP users; in `meta`.
    LOGINS(43, FormatLevel.V0_5),
    /// A state machine for tests and benchmarks, which counts and records its commands.
    PROBE(127, FormatLevel.FIRST);

    private final int number;
    private final int since;

    MachineId(int number, int since) {
        this.number = number;
        this.since = since;
    }

    /// Whether the commands of the state machine with this number store messages.
    static boolean storesMessages(int number) {
        return number == QUEUES.number || number == LOGS.number;
    }

    /// 1 to 127, one byte on disk.
    public int number() {
        return number;
    }

    /// The [FormatLevel] that introduced the state machine. Below that level it has no state and
    /// gets no commands.
    public int since() {
        return since;
    }
}
