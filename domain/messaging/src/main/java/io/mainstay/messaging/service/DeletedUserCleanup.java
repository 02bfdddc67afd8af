package io.mainstay.messaging.service;

import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Removes a deleted user's permissions and limits, so that a later user with the same name does
/// not inherit them.
public final class DeletedUserCleanup {

    private DeletedUserCleanup() {}

    /// Removes everything that the topology stores under the user's name. Idempotent.
    ///
    /// @return completes when every change has an outcome
    public static CompletableFuture<Void> removePermissionsAndLimits(
            Topology topology, String user) {
        return CompletableFuture.allOf(
                deletionsFor(topology.view(), user).stream()
                        .map(topology::change)
                        .toArray(CompletableFuture[]::new));
    }

    private static List<TopologyChange> deletionsFor(TopologyView view, String user) {
        List<TopologyChange> changes = new ArrayList<>();
        view.permissions().stream()
                .filter(p -> p.user().equals(user))
                .forEach(p -> changes.add(new TopologyChange.DeletePermission(user, p.vhost())));
        // One change covers all exchanges of a virtual host.
        view.topicPermissions().stream()
                .filter(p -> p.user().equals(user))
                .map(TopologyView.TopicPermissionView::vhost)
                .distinct()
                .forEach(
                        vhost ->
                                changes.add(
                                        new TopologyChange.DeleteTopicPermission(user, vhost, "")));
        view.userLimits()
                .getOrDefault(user, Map.of())
                .keySet()
                .forEach(limit -> changes.add(new TopologyChange.DeleteUserLimit(user, limit)));
        return changes;
    }
}
