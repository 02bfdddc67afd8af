package io.mainstay.coordination.api;

import java.util.SortedMap;

/// Lists the cluster nodes that form the ZooKeeper ensemble.
@FunctionalInterface
public interface EnsembleMembers {

    /// Returns the members by node id. Empty for a node that has always been standalone.
    SortedMap<Integer, EnsembleMember> all();

    /// @param address the `host:port` for traffic between nodes
    /// @param clientUrls the URLs for clients, by port name
    record EnsembleMember(String address, SortedMap<String, String> clientUrls) {}
}
