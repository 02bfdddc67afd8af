package io.mainstay.head.base.status;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// A node of the cluster. The fields from `address` on are absent if it has no membership record.
///
/// @param copies whether the node has replicas of the data groups
/// @param queueVotes number of data groups in which the node is a voter
/// @param behind number of entries that the node has not applied yet, summed over all raft groups.
///     Absent while the node is down
/// @param drained whether the node leads no raft group until it restarts
/// @param leaving whether the node is being replaced or removed
/// @param excluded whether the operator has moved the data replicas off the node
/// @param roles absent for a node that has all
/// @param namespace the one for which the node is reserved, if any
public record ClusterNodeJson(
        int node,
        String name,
        String state,
        List<String> impairments,
        int leads,
        boolean copies,
        long queueVotes,
        @Nullable Long bytes,
        @Nullable Long writeBytesPerSecond,
        @Nullable Long copiedBytes,
        @Nullable Long freeBytes,
        @Nullable Integer busyPercent,
        @Nullable Long behind,
        @Nullable Long clockMs,
        boolean mayStop,
        String stopSentence,
        @Nullable String address,
        @Nullable Map<String, String> clients,
        @Nullable Boolean drained,
        @Nullable Boolean leaving,
        @Nullable Boolean excluded,
        @Nullable String zone,
        @Nullable List<String> roles,
        @Nullable String namespace,
        @Nullable String release) {}
