package io.mainstay.messaging.topology.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// The [TopologyView] of one revision. Unchanged parts are the same objects as in earlier views.
public final class ImmutableTopologyView implements TopologyView {

    private final long revision;
    private final PersistentMap<String, ImmutableVhostView> vhosts;
    private final PersistentMap<Long, QueueView> queues;
    private final VhostPermissionTable permissions;
    private final Map<String, Map<UserLimit, Long>> userLimits;

    /// @param userLimits unmodifiable, sorted
    public ImmutableTopologyView(
            long revision,
            PersistentMap<String, ImmutableVhostView> vhosts,
            PersistentMap<Long, QueueView> queues,
            VhostPermissionTable permissions,
            Map<String, Map<UserLimit, Long>> userLimits) {
        this.revision = revision;
        this.vhosts = vhosts;
        this.queues = queues;
        this.permissions = permissions;
        this.userLimits = userLimits;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public @Nullable VhostView vhost(String name) {
        return vhosts.get(name);
    }

    @Override
    public Collection<VhostView> vhosts() {
        List<VhostView> sorted = List.copyOf(vhosts.values());
        return sorted.stream().sorted(Comparator.comparing(VhostView::name)).toList();
    }

    @Override
    public @Nullable QueueView queue(long id) {
        return queues.get(id);
    }

    @Override
    public Map<String, Map<UserLimit, Long>> userLimits() {
        return userLimits;
    }

    @Override
    public Collection<PermissionView> permissions() {
        return permissions.permissions();
    }

    @Override
    public @Nullable PermissionView permission(String user, String vhost) {
        return permissions.permission(user, vhost);
    }

    @Override
    public Collection<TopicPermissionView> topicPermissions() {
        return permissions.topicPermissions();
    }

    @Override
    public boolean isPermitted(String user, String vhost, Operation operation, String resource) {
        return permissions.isPermitted(user, vhost, operation, resource);
    }

    @Override
    public boolean isTopicPermitted(
            String user, String vhost, String exchange, Operation operation, String routingKey) {
        return permissions.isTopicPermitted(user, vhost, exchange, operation, routingKey);
    }
}
