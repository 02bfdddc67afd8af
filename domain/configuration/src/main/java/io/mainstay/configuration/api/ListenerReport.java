package io.mainstay.configuration.api;

import java.util.List;

/// The listeners of one document on all nodes.
///
/// @param clients up to 1,000 of each node, outdated ones first
/// @param total the number of listeners, including those that are not listed
public record ListenerReport(List<Entry> clients, int total, List<String> unreachableNodes) {

    /// @param node the name of the node that the client is connected to
    /// @param md5 as the client last reported it; empty for no version
    /// @param revision the version with that MD5; 0 if none is retained
    /// @param isCurrent whether the client has the version that it should have
    /// @param gray the name of the gray version that it should have; empty for the main version
    public record Entry(
            String node,
            DocumentClient client,
            String md5,
            long revision,
            boolean isCurrent,
            String gray) {
        @Override
        public String toString() {
            return client.address() + " at revision " + revision;
        }
    }
}
