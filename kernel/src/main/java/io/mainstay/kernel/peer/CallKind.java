package io.mainstay.kernel.peer;

/// The kinds of calls between nodes. The numbers are sent on the wire and are never reused.
public enum CallKind {
    /// Membership: joins, seed discovery and removal probes.
    CLUSTER(1),
    /// Soft state that only one node has, see [io.mainstay.kernel.rpc.PeerRpc].
    RPC(2),
    /// Client sessions for queues that another node leads.
    QUEUES(3),
    /// The data that raft snapshots need in addition to their state, see
    /// [io.mainstay.kernel.group.transport.BulkLink].
    REPLICAS(4),
    /// The CA that issued a node's certificate, and the CAs that the node trusts.
    AUTHORITIES(5),
    /// Whether a node is fit to lead, see [io.mainstay.kernel.cluster.VitalsMonitor].
    VITALS(6),
    /// A node's clock, see [io.mainstay.kernel.cluster.ClockKeeper].
    CLOCK(7),
    /// The links between nodes, see [io.mainstay.kernel.cluster.OutageDetector].
    LINKS(8),
    /// Used by tests only.
    PROBE(127);

    private final int number;

    CallKind(int number) {
        this.number = number;
    }

    /// 1 to 127.
    public int number() {
        return number;
    }
}
