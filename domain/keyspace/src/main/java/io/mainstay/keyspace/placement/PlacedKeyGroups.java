package io.mainstay.keyspace.placement;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.keyspace.api.NamespaceLayout;

import java.util.List;
import java.util.stream.Stream;

/// The [KeyGroups] of a real node, which the kernel's placement controller creates and moves.
public final class PlacedKeyGroups implements KeyGroups {
    public static final int HOME = GroupKind.KEYSPACE.id(1);

    private final DomainContext context;
    private final ClusterManager cluster;
    private final GroupDirectory directory;

    public PlacedKeyGroups(DomainContext context) {
        this.context = context;
        this.cluster = context.services().get(ClusterManager.class);
        this.directory = context.services().get(GroupDirectory.class);
    }

    private DataGroups intent() {
        return context.dataGroups().view();
    }

    private Stream<ClusterMember> stayingMembers() {
        return cluster.members().byNode().values().stream().filter(member -> !member.isLeaving());
    }

    private int sizeOf(NodePool pool) {
        return (int) stayingMembers().filter(member -> member.roles().isIn(pool)).count();
    }

    private NodePool nodePoolOf(String namespace) {
        NodePool own = new NodePool(NodeRole.KEYS, namespace);
        return sizeOf(own) > 0 ? own : NodePool.shared(NodeRole.KEYS);
    }

    @Override
    public int home() {
        return HOME;
    }

    @Override
    public boolean spreadsNamespaces() {
        return stayingMembers().count() > DataGroups.DEFAULT_FACTOR;
    }

    @Override
    public boolean isAutoBalanced() {
        return context.settings().isOn("cluster.auto-balance");
    }

    @Override
    public List<Integer> all() {
        return intent().ids().stream().filter(GroupKind.KEYS::has).toList();
    }

    @Override
    public List<Integer> poolOf(String namespace) {
        return intent().shards(nodePoolOf(namespace)).stream().map(DataGroup::id).toList();
    }

    @Override
    public void growPool(String namespace, int minGroups) {
        NodePool pool = nodePoolOf(namespace);
        int nodes = sizeOf(pool);
        // More groups gain nothing on three nodes, or for one unsplit namespace.
        int useful = nodes > DataGroups.DEFAULT_FACTOR && pool.namespace().isEmpty() ? nodes : 1;
        context.services()
                .get(PlacementService.class)
                .requestShards(pool, Math.clamp(useful, minGroups, NamespaceLayout.MAX_SHARDS));
    }

    @Override
    public boolean isLost(int group) {
        DataGroups intent = intent();
        return intent.find(group) instanceof DataGroup known
                ? known.state() == DataGroup.State.LOST
                : GroupKind.KEYS.has(group) && GroupKind.KEYS.number(group) <= intent.lastId();
    }

    @Override
    public List<Integer> nodesOf(int group) {
        if (intent().find(group) instanceof DataGroup placed && placed.isAdopted()) {
            return stayingHosts(placed);
        }
        return directory.group(group) instanceof GroupState state ? state.voters() : List.of();
    }

    /// See [#nodesOf].
    public static List<Integer> stayingHosts(DataGroup group) {
        List<Integer> staying = group.hosts().stream().filter(group.replicas()::contains).toList();
        return 2 * staying.size() > group.replicas().size() ? staying : group.hosts();
    }

    @Override
    public int leaderOf(int group) {
        return directory.leader(group);
    }
}
