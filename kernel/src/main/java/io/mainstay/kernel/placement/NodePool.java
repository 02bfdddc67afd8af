package io.mainstay.kernel.placement;

import io.mainstay.common.codec.Encoded;
import io.mainstay.kernel.group.GroupKind;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The nodes that have one role for one namespace.
///
/// @param namespace empty for the nodes that all namespaces share
@Encoded
public record NodePool(NodeRole role, String namespace) {
    /// The pool of the data groups that have no other.
    public static final NodePool GENERAL = shared(NodeRole.QUEUES);

    public static NodePool shared(NodeRole role) {
        return new NodePool(role, "");
    }

    /// Returns the kind of the raft groups that are placed in this pool.
    public GroupKind groupKind() {
        return switch (role) {
            case SERVICES -> GroupKind.REGISTRY;
            case KEYS -> GroupKind.KEYS;
            case QUEUES, TOPICS, GATEWAY -> GroupKind.DATA;
        };
    }

    /// Returns the pool that takes this one's data: itself, else the shared one of its role, else the general one.
    public NodePool resolve(Predicate<NodePool> exists) {
        return Stream.of(this, shared(role)).filter(exists).findFirst().orElse(GENERAL);
    }

    /// Returns the pools that need data groups, the general one first. Topics stay in that one while
    /// they have the same nodes as queues.
    public static List<NodePool> withDataGroups(List<NodeRoles> nodes) {
        Set<NodePool> pools = new LinkedHashSet<>(List.of(GENERAL));
        for (NodeRoles node : nodes) {
            Stream.of(NodeRole.QUEUES, NodeRole.TOPICS)
                    .filter(node.roles()::contains)
                    .forEach(role -> pools.add(new NodePool(role, node.namespace())));
        }
        NodePool topics = shared(NodeRole.TOPICS);
        if (nodes.stream().allMatch(node -> node.isIn(topics) == node.isIn(GENERAL))) {
            pools.remove(topics);
        }
        return nodes.size() < 2 ? List.of(GENERAL) : List.copyOf(pools);
    }

    /// Returns `topics`, or `topics of team-a`.
    public String label() {
        return namespace.isEmpty() ? role.label() : role.label() + " of " + namespace;
    }
}
