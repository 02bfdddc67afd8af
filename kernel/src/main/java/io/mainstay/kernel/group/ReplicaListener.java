package io.mainstay.kernel.group;

/// Is notified when this node gains or loses the replica of a raft group. Calls are never
/// concurrent, and are not made on a kernel thread.
public interface ReplicaListener {

    /// Called for a replica that is running. It may be empty, and far behind its leader.
    void onAdded(RaftGroup replica);

    /// Called for a replica that has stopped. It applies nothing more and rejects all requests.
    void onRemoved(RaftGroup replica);
}
