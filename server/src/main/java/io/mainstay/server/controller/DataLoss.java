package io.mainstay.server.controller;

import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.GroupContents;
import io.mainstay.server.health.RaftGroupReport;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The data that is lost when a node leaves the cluster.
///
/// @param messages describe it to the operator; empty if nothing is lost
record DataLoss(List<String> messages) {
    static final DataLoss NONE = new DataLoss(List.of());

    /// The operator accepts the loss from these lists, so they are cut only when they are huge.
    private static final int MAX_LISTED = 1_000;

    /// Returns the loss if no replica moves off the node first. A group counts even if it seems
    /// empty, because a client may be creating a queue in it.
    ///
    /// @param halted the replicated data groups that have no quorum without the node
    static DataLoss withoutMoves(
            ClusterStatusSnapshot now, int node, GroupContents contents, List<Integer> halted) {
        List<Integer> groups = new ArrayList<>();
        SortedSet<Integer> recoverable = new TreeSet<>(halted);
        for (int id : now.groupsOnlyOn(node)) {
            (hasOtherVoter(now, id, node) ? recoverable : groups).add(id);
        }
        List<String> names = new ArrayList<>(contents.pinnedTo(node));
        names.addAll(contents.in(groups));
        List<String> messages = describe(names);
        if (!groups.isEmpty()) {
            messages.add(
                    "Data groups that are on no other node will be lost, with all their contents: %s."
                            .formatted(GroupContents.abbreviate(groups, MAX_LISTED)));
        }
        return new DataLoss(messages).withMajoritiesOf(List.copyOf(recoverable), contents);
    }

    /// Whether a group with one replica is in the middle of a move, and the other voter responds.
    private static boolean hasOtherVoter(ClusterStatusSnapshot now, int id, int node) {
        return now.groups().get(id) instanceof RaftGroupReport group
                && group.voters().stream()
                        .anyMatch(voter -> voter != node && now.reports().containsKey(voter));
    }

    /// Returns the loss if the node stays until its data groups have moved.
    static DataLoss afterMoves(ClusterStatusSnapshot now, int node, GroupContents contents) {
        List<String> messages = describe(contents.pinnedTo(node));
        if (!messages.isEmpty() && !now.groupsOnlyOn(node).isEmpty()) {
            messages.add(
                    "If it fails before its other single-replica queues and partitions have moved, they are lost too.");
        }
        return new DataLoss(messages);
    }

    private static List<String> describe(List<String> names) {
        List<String> messages = new ArrayList<>();
        if (!names.isEmpty()) {
            messages.add(
                    "Messages that have their only replica on that node will be lost: %s."
                            .formatted(GroupContents.abbreviate(names, MAX_LISTED)));
        }
        return messages;
    }

    /// Adds the data groups that have no quorum without the node.
    private DataLoss withMajoritiesOf(List<Integer> groups, GroupContents contents) {
        List<String> all = new ArrayList<>(messages);
        if (!groups.isEmpty()) {
            all.add(
                    "These data groups have no quorum: %s. Once half of a group's voters are removed, it continues from its most recent replica, and loses the writes that only those nodes had."
                            .formatted(GroupContents.abbreviate(groups, MAX_LISTED)));
            List<String> names = contents.in(groups);
            if (!names.isEmpty()) {
                all.add(
                        "Recent writes to these may be lost: %s."
                                .formatted(GroupContents.abbreviate(names, MAX_LISTED)));
            }
        }
        return new DataLoss(all);
    }

    boolean isAny() {
        return !messages.isEmpty();
    }

    /// @throws IllegalStateException with a user-facing message if data would be lost without consent
    void requireAccepted(boolean isAccepted) {
        if (isAny() && !isAccepted) {
            throw new IllegalStateException(
                    String.join(" ", messages) + " Pass --lose-data to accept the loss.");
        }
    }
}
