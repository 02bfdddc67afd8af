package io.mainstay.head.http.coordination;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.http.router.AdminPermission;

/// The permissions that the coordination routes declare.
final class CoordinationPermissions {

    static final AdminPermission MONITOR_ZNODES = unnamed(Action.MONITOR, ResourceType.ZNODE);
    static final AdminPermission INSPECT_ZNODES = unnamed(Action.INSPECT, ResourceType.ZNODE);
    static final AdminPermission OPERATE_ZNODES = unnamed(Action.OPERATE, ResourceType.ZNODE);
    static final AdminPermission INSPECT_LOCKS = unnamed(Action.INSPECT, ResourceType.LOCK);

    /// Also covers sessions, counters, ids, barriers, groups and filters.
    static final AdminPermission USE_LOCKS = unnamed(Action.WRITE, ResourceType.LOCK);

    static final AdminPermission USE_CACHE =
            AdminPermission.inRequestedNamespace(Action.WRITE, ResourceType.CACHE);

    private CoordinationPermissions() {}

    /// Omits the name, because a path can contain a session's key, which must not be logged.
    private static AdminPermission unnamed(Action action, ResourceType type) {
        return new AdminPermission(action, request -> new Resource(type, request.namespace(), ""));
    }
}
