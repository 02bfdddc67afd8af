package io.mainstay.kernel.placement;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The roles of a node. Immutable.
///
/// @param namespace the only one whose data it hosts; empty for all
public record NodeRoles(Set<NodeRole> roles, String namespace) {
    public static final NodeRoles ALL = new NodeRoles(EnumSet.allOf(NodeRole.class), "");

    public NodeRoles {
        roles = Set.copyOf(roles);
    }

    /// @param labels none for all roles, or with a namespace for those that host data. Unknown ones,
    ///     as of a later release, are ignored
    public static NodeRoles of(List<String> labels, String namespace) {
        Set<NodeRole> roles = EnumSet.allOf(NodeRole.class);
        roles.removeIf(
                role ->
                        labels.isEmpty()
                                ? !namespace.isEmpty() && !role.hostsData() && role != NodeRole.KEYS
                                : labels.stream().noneMatch(role.label()::equalsIgnoreCase));
        return new NodeRoles(roles, namespace);
    }

    public List<String> labels() {
        return roles.stream().sorted().map(NodeRole::label).toList();
    }

    public boolean isIn(NodePool pool) {
        return roles.contains(pool.role()) && namespace.equals(pool.namespace());
    }

    /// Returns 0 for a node of the pool. If that has too few, other nodes substitute for them, those
    /// with the lowest distance first: redundancy takes precedence over isolation.
    public int distanceTo(NodePool pool) {
        if (isIn(pool)) {
            return 0;
        }
        boolean hostsData = roles.contains(NodeRole.QUEUES) || roles.contains(NodeRole.TOPICS);
        boolean votes = roles.contains(NodeRole.SERVICES) || roles.contains(NodeRole.KEYS);
        if (!namespace.isEmpty() || !(hostsData || votes)) {
            return hostsData ? 4 : 5;
        }
        if (roles.contains(pool.role())) {
            return 1;
        }
        return (pool.role().hostsData() ? hostsData : votes) ? 2 : 3;
    }
}
