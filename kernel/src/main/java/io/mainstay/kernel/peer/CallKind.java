package io.mainstay.kernel.peer;

/// What one node can ask another. Numbers go over the wire and are never used again.
public enum CallKind {
    /// Who is in the cluster, and who wants to be.
    CLUSTER(1),
    /// Soft state that only one node has, see [io.mainstay.kernel.question.PeerRpc].
    RPC(2),
    /// Sessions of clients with queues that another node leads.
    QUEUES(3),
    /// What the snapshots of raft groups need beside their state, see [io.mainstay.kernel.group.BulkLink].
    REPLICAS(4),
    /// By which authority a node is certified, and whose certificates it takes.
    AUTHORITIES(5),
    /// Whether a node is fit to lead, see [io.mainstay.kernel.cluster.VitalsMonitor].
    VITALS(6),
    /// Of tests.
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
