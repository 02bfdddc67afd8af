package io.mainstay.coordination.api;

import java.util.SortedMap;

/// The nodes that keep the trees together.
@FunctionalInterface
public interface EnsembleMembers {

    /// Those that belong to the cluster, by number; nobody while a node was always alone.
    SortedMap<Integer, EnsembleMember> all();

    /// @param address `host:port` at which the other nodes reach it
    /// @param clientUrls URL at which it serves clients, by the name of the port
    record EnsembleMember(String address, SortedMap<String, String> clientUrls) {}
}
