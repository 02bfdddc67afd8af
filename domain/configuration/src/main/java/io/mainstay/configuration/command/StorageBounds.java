package io.mainstay.configuration.command;

import java.util.Map;

/// The limits of the node that proposed a command. They travel in the log, so that replicas with
/// different settings decide alike.
///
/// @param maxBytes for the estimated heap of all current versions
/// @param historyBytes for the estimated heap of all past versions
/// @param historyVersions for the past versions of one document
/// @param quotas the max documents of those namespaces of the command that have a quota
public record StorageBounds(
        long maxBytes, long historyBytes, int historyVersions, Map<String, Long> quotas) {
    public StorageBounds withQuotas(Map<String, Long> newQuotas) {
        return new StorageBounds(maxBytes, historyBytes, historyVersions, newQuotas);
    }
}
