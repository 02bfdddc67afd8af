package io.mainstay.head.base;

import java.net.InetSocketAddress;
import java.util.List;

/// The addresses at which clients reach each node, for protocols that tell their clients about
/// other nodes. Thread-safe; no call blocks.
public interface ClusterListeners {

    /// @param node the raft id
    /// @param address unresolved
    /// @param isReachable whether this node has a link to it, and its ports are open
    record Listener(int node, InetSocketAddress address, boolean isReachable, boolean isDrained) {}

    /// Returns the raft id of this node.
    int self();

    /// Returns the nodes that have opened a port, by ascending id. Empty on a node that has always
    /// been standalone.
    ///
    /// @param port an [Endpoint#id]
    List<Listener> listeners(String port);

    /// Publishes this endpoint in place of the bound one with the same id. Call in
    /// [HeadFactory#start].
    void advertise(Endpoint endpoint);
}
