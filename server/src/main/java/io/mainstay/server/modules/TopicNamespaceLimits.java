package io.mainstay.server.modules;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Quota;
import io.mainstay.common.NodeServices;
import io.mainstay.topics.api.NamespaceLimits;

/// Gives the topics domain the namespaces and quotas of the access domain.
record TopicNamespaceLimits(NodeServices services) implements NamespaceLimits {

    @Override
    public boolean exists(String namespace) {
        return services.get(AccessControl.class).hasNamespace(namespace);
    }

    @Override
    public long limit(String namespace, Kind kind) {
        return services.get(AccessControl.class).quota(namespace, quota(kind));
    }

    @Override
    public String exceededMessage(String namespace, Kind kind) {
        return quota(kind).exceededMessage(namespace, limit(namespace, kind));
    }

    private static Quota quota(Kind kind) {
        return switch (kind) {
            case TOPICS -> Quota.TOPICS;
            case PARTITIONS -> Quota.PARTITIONS;
            case CONSUMER_GROUPS -> Quota.CONSUMER_GROUPS;
        };
    }
}
