package io.mainstay.head.http.coordination;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;

/// The permissions that the coordination routes declare.
final class CoordinationPermissions {

    static final AdminPermission MONITOR_ZNODES = unnamed(Action.MONITOR, ResourceType.ZNODE);
    static final AdminPermission OPERATE_ZNODES = unnamed(Action.OPERATE, ResourceType.ZNODE);
    static final AdminPermission MONITOR_LOCKS = unnamed(Action.MONITOR, ResourceType.LOCK);

    /// Also covers sessions, counters, ids, barriers, groups and filters.
    static final AdminPermission USE_LOCKS = unnamed(Action.WRITE, ResourceType.LOCK);

    static final AdminPermission USE_CACHE =
            new AdminPermission(Action.WRITE, CoordinationPermissions::cache);

    private CoordinationPermissions() {}

    /// Omits the name, because a path can contain a session's key, which must not be logged.
    private static AdminPermission unnamed(Action action, ResourceType type) {
        return new AdminPermission(action, _ -> Resource.inDefault(type, ""));
    }

    /// Every cache is in `default`. One that is named `NAMESPACE:name` is also in that namespace.
    private static Resource cache(AdminRequest request) {
        String name = request.pathParam(0);
        for (String namespace : request.principal().namespaces()) {
            if (name.startsWith(namespace + ":")) {
                return new Resource(ResourceType.CACHE, namespace, name);
            }
        }
        return Resource.inDefault(ResourceType.CACHE, name);
    }
}
