package io.mainstay.messaging.topology.state;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.TopologyChange.DeletePermission;
import io.mainstay.messaging.api.TopologyChange.DeleteTopicPermission;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutTopicPermission;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView.PermissionView;
import io.mainstay.messaging.api.TopologyView.TopicPermissionView;
import io.mainstay.messaging.topology.rules.TopologyLimits;
import io.mainstay.messaging.topology.state.TopologyState.PermissionKey;
import io.mainstay.messaging.topology.state.TopologyState.TopicPermissionKey;

import java.util.TreeMap;

/// Applies permission changes to the topology state. Does not check that the user exists, because
/// users belong to another domain.
final class PermissionChangeHandler {

    private final TopologyState state;

    PermissionChangeHandler(TopologyState state) {
        this.state = state;
    }

    Result<TopologyUpdate> put(PutPermission request) {
        PermissionView permission =
                new PermissionView(
                        request.user(),
                        request.vhost(),
                        request.configure(),
                        request.write(),
                        request.read());
        return put(
                request.vhost(),
                state.permissions,
                new PermissionKey(request.user(), request.vhost()),
                permission);
    }

    Result<TopologyUpdate> put(PutTopicPermission request) {
        TopicPermissionView permission =
                new TopicPermissionView(
                        request.user(),
                        request.vhost(),
                        request.exchange(),
                        request.write(),
                        request.read());
        return put(
                request.vhost(),
                state.topicPermissions,
                new TopicPermissionKey(request.user(), request.vhost(), request.exchange()),
                permission);
    }

    private <K, V> Result<TopologyUpdate> put(
            String vhost, TreeMap<K, V> all, K key, V permission) {
        if (state.vhost(vhost) == null) {
            return TopologyRejections.vhostNotFound(vhost);
        }
        if (!all.containsKey(key) && all.size() >= TopologyLimits.MAX_PERMISSIONS) {
            return TopologyRejections.limitReached(
                    "a permission", "permissions", TopologyLimits.MAX_PERMISSIONS);
        }
        return recordChange(!permission.equals(all.put(key, permission)));
    }

    Result<TopologyUpdate> delete(DeletePermission request) {
        return recordChange(
                state.permissions.remove(new PermissionKey(request.user(), request.vhost()))
                        != null);
    }

    Result<TopologyUpdate> delete(DeleteTopicPermission request) {
        return recordChange(
                state.topicPermissions
                        .keySet()
                        .removeIf(
                                key ->
                                        key.user().equals(request.user())
                                                && key.vhost().equals(request.vhost())
                                                && (request.exchange().isEmpty()
                                                        || key.exchange()
                                                                .equals(request.exchange()))));
    }

    private Result<TopologyUpdate> recordChange(boolean changed) {
        state.permissionsChanged |= changed;
        return changed ? TopologyUpdate.CHANGED : TopologyUpdate.UNCHANGED;
    }
}
