package io.mainstay.kernel.controller;

import io.mainstay.kernel.controller.PlanInput.Hosting;
import io.mainstay.kernel.controller.PlanInput.Liveness;
import io.mainstay.kernel.controller.PlanInput.Load;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The mutable placement on which the [PlacementPlanner] tries its changes, with running totals for
/// each node.
///
/// Counts are kept per *pool*: the initial groups, which alone hold transactions and consumer
/// groups, the added groups of each replication factor and [NodePool], and the reserved groups. Every pool is
/// spread by itself, so that new, empty groups cannot stand in for those that hold the data.
final class ClusterModel {
    private static final int RESERVED_POOL = 1;
    private static final int FACTORS = 3;

    /// The number of pools.
    final int pools;

    /// The node pools that need groups.
    final List<NodePool> wantedNodePools;

    /// Those, and the ones that still have groups.
    final List<NodePool> nodePools;

    /// For each node pool, the sorted distances of the nodes that should host replicas.
    private final Map<NodePool, int[]> distances = new HashMap<>();

    final List<Host> hosts = new ArrayList<>();

    /// All groups that are adopted and not lost.
    final List<Group> groups = new ArrayList<>();

    private final Map<Integer, Host> hostsById = new HashMap<>();
    private final DataGroups stored;
    private final int minReplicas;

    ClusterModel(PlanInput input) {
        stored = input.intent();
        minReplicas = input.minReplicas();
        wantedNodePools =
                Stream.concat(
                                NodePool.withDataGroups(
                                        input.nodes().stream().map(PlanInput.Node::roles).toList())
                                        .stream(),
                                stored.requestedShards().keySet().stream())
                        .toList();
        nodePools =
                Stream.concat(wantedNodePools.stream(), stored.pools().values().stream())
                        .distinct()
                        .toList();
        pools = RESERVED_POOL + 1 + FACTORS * nodePools.size();
        Map<String, Integer> zones = new HashMap<>();
        for (PlanInput.Node node : input.nodes()) {
            zones.putIfAbsent(node.zone(), zones.size());
            Host host = new Host(node, zones.getOrDefault(node.zone(), 0), pools);
            hosts.add(host);
            hostsById.put(node.id(), host);
        }
        for (DataGroup intent : input.intent().byId().values()) {
            if (intent.isAdopted() && intent.state() != DataGroup.State.LOST) {
                add(
                        intent,
                        stored.poolOf(intent.id()),
                        stored.reserved().contains(intent.id()),
                        input.loads().getOrDefault(intent.id(), Load.NONE));
            }
        }
        for (Host host : hosts) {
            host.capacityBytes =
                    Math.max(1, (double) host.node.freeBytes() + host.bytes - host.incomingBytes);
        }
    }

    Group add(DataGroup intent, NodePool nodePool, boolean isReserved, Load load) {
        int pool =
                intent.id() <= stored.initialCount()
                        ? 0
                        : RESERVED_POOL
                                + 1
                                + FACTORS * nodePools.indexOf(nodePool)
                                + intent.factor() / 2;
        Group group =
                isReserved
                        ? new Group(intent, load, RESERVED_POOL, NodePool.shared(NodeRole.TOPICS))
                        : new Group(intent, load, pool, nodePool);
        group.reset();
        groups.add(group);
        return group;
    }

    /// Returns the number of replicas for a group of this factor, given enough nodes.
    int replicasFor(int factor) {
        return Math.max(factor, minReplicas);
    }

    /// Returns the distance within which a node pool has this many nodes. Nodes that are down count, so
    /// that the failure of one pool puts no load on another.
    private int reach(NodePool nodePool, int count) {
        int[] sorted =
                distances.computeIfAbsent(
                        nodePool,
                        _ ->
                                hosts.stream()
                                        .filter(Host::wantsReplicas)
                                        .mapToInt(host -> host.node.roles().distanceTo(nodePool))
                                        .sorted()
                                        .toArray());
        return count <= sorted.length ? sorted[count - 1] : Integer.MAX_VALUE;
    }

    /// Returns those of the nodes that are still members.
    List<Host> members(List<Integer> nodes) {
        List<Host> found = new ArrayList<>(nodes.size());
        for (Integer node : nodes) {
            Host host = hostsById.get(node);
            if (host != null) {
                found.add(host);
            }
        }
        return found;
    }

    /// Returns the best node for another replica of the group, or null if none can take one.
    ///
    /// @param replaced the replica that the new one replaces, if any
    @Nullable Host bestTarget(Group group, @Nullable Host replaced) {
        boolean isRequested = replaced != null && replaced.node.hosting() == Hosting.AVOIDED;
        Comparator<Host> order =
                Comparator.comparing((Host host) -> !host.wantsReplicas())
                        .thenComparingInt(group::distanceOf)
                        .thenComparingInt(host -> group.othersInZone(host.zone, replaced))
                        .thenComparing(
                                host -> isRequested && host.node.hosting() != Hosting.PREFERRED)
                        .thenComparing(byCount(group.pool));
        return hosts.stream()
                .filter(host -> host.canTake(group) && group.distanceOf(host) <= group.maxDistance)
                .min(order)
                .orElse(null);
    }

    /// Orders nodes from the first to get a replica of the pool to the first to lose one.
    static Comparator<Host> byCount(int pool) {
        return Comparator.<Host>comparingInt(host -> host.counts[pool])
                .thenComparingInt(host -> host.groups.size())
                .thenComparing(host -> host.node.hosting())
                .thenComparingInt(Host::id);
    }

    /// A member with its planned replicas.
    static final class Host {
        final PlanInput.Node node;
        final int zone;
        final List<Group> groups = new ArrayList<>();

        /// The number of replicas by pool.
        final int[] counts;

        long bytes;
        long writeBytesPerSecond;

        /// The part of `bytes` that is still to be copied.
        private long incomingBytes;

        /// The present size of the replicas plus the free space.
        private double capacityBytes;

        private Host(PlanInput.Node node, int zone, int pools) {
            this.counts = new int[pools];
            this.node = node;
            this.zone = zone;
        }

        int id() {
            return node.id();
        }

        boolean isUp() {
            return node.liveness() == Liveness.UP;
        }

        boolean isDownOrDead() {
            return node.liveness() == Liveness.DOWN || node.liveness() == Liveness.DEAD;
        }

        /// Whether the node is down, and no move should wait for its return.
        boolean isAbandoned() {
            return node.liveness() == Liveness.DEAD || (isDownOrDead() && !wantsReplicas());
        }

        boolean isFull() {
            return isUp() && node.freeBytes() < 0;
        }

        boolean wantsReplicas() {
            return node.hosting() == Hosting.PREFERRED || node.hosting() == Hosting.ALLOWED;
        }

        /// Returns the share of its capacity that the node would use with this many more bytes.
        double fillWith(long moreBytes) {
            return (bytes + moreBytes) / capacityBytes;
        }

        boolean hasFailed(Group group) {
            return node.failedGroups().contains(group.intent.id());
        }

        /// A node offers half of its free space, which leaves room for the replicas to grow.
        boolean canTake(Group group) {
            return isUp()
                    && node.hosting() != Hosting.FORBIDDEN
                    && Math.floorDiv(node.freeBytes(), 2) - incomingBytes >= group.load.bytes()
                    && !hasFailed(group)
                    && !group.replicas.contains(this);
        }
    }

    /// A group with its planned replicas.
    final class Group {
        final DataGroup intent;
        final Load load;
        final int pool;
        final NodePool nodePool;
        private final int maxDistance;
        final List<Host> replicas = new ArrayList<>();

        /// The members that a client has assigned, with the preferred leader first.
        final List<Host> pin;

        private final boolean needsListener;
        int leader;

        private Group(DataGroup intent, Load load, int pool, NodePool nodePool) {
            this.nodePool = nodePool;
            this.maxDistance = reach(nodePool, replicasFor(intent.factor()));
            this.intent = intent;
            this.load = load;
            this.pool = pool;
            this.needsListener = stored.constraints().listeners().containsKey(intent.id());
            this.pin = members(stored.constraints().pinOf(intent.id()));
            this.leader = intent.leader();
        }

        /// Discards the planned changes of the replicas.
        void reset() {
            List.copyOf(replicas).forEach(this::remove);
            members(intent.replicas()).forEach(this::add);
        }

        void add(Host host) {
            replicas.add(host);
            host.groups.add(this);
            count(host, 1);
        }

        void remove(Host host) {
            replicas.remove(host);
            host.groups.remove(this);
            count(host, -1);
        }

        void move(Host from, Host to) {
            remove(from);
            add(to);
        }

        private void count(Host host, int sign) {
            host.counts[pool] += sign;
            host.bytes += sign * load.bytes();
            host.writeBytesPerSecond += sign * load.writeBytesPerSecond();
            if (isNewOn(host) || intent.catchingUp().contains(host.id())) {
                host.incomingBytes += sign * load.bytes();
            }
        }

        boolean isNewOn(Host host) {
            return !intent.replicas().contains(host.id());
        }

        boolean isChanged() {
            for (Host host : replicas) {
                if (isNewOn(host)) {
                    return true;
                }
            }
            return replicas.size() != intent.replicas().size();
        }

        boolean isReserved() {
            return pool == RESERVED_POOL;
        }

        /// See [NodeRoles#distanceTo]. A client's assignment takes precedence over roles.
        int distanceOf(Host host) {
            return pin.contains(host) ? 0 : host.node.roles().distanceTo(nodePool);
        }

        /// Whether the group's clients could reach a leader on this node.
        boolean isServedBy(Host host) {
            return !needsListener
                    || stored.constraints().isServedBy(intent.id(), host.node.listeners());
        }

        /// Whether the constraints allow moving a replica only for balance.
        boolean mayMove(Host from, Host to) {
            return !isReserved()
                    && !pin.contains(from)
                    && distanceOf(to) <= distanceOf(from)
                    && (isServedBy(to) || !isServedBy(from));
        }

        /// Whether a move that is not a repair may be planned.
        boolean isHealthy() {
            for (Host host : replicas) {
                if (!host.isUp()) {
                    return false;
                }
            }
            // Spreading the sole voters of two nodes would make the failure of either an outage.
            return intent.isActive()
                    && replicas.size() % 2 == 1
                    && (replicas.size() > 1 || intent.factor() == 1);
        }

        /// Whether most of the possible voters are up, without which no move makes progress.
        boolean hasQuorum() {
            List<Integer> voters = intent.moving() ? intent.hosts() : intent.replicas();
            int up = 0;
            for (Host host : members(voters)) {
                up += host.isUp() ? 1 : 0;
            }
            return up > voters.size() / 2;
        }

        /// Whether the group has lacked a quorum for longer than a restart takes.
        boolean isOffline() {
            if (!intent.isActive() || hasQuorum()) {
                return false;
            }
            List<Host> voters = members(intent.hosts());
            return !voters.isEmpty()
                    && (intent.leader() < 0
                            || voters.stream().filter(host -> !host.isDownOrDead()).count()
                                    <= intent.hosts().size() / 2);
        }

        int othersInZone(int zone, @Nullable Host except) {
            int count = 0;
            for (Host host : replicas) {
                count += host != except && host.zone == zone ? 1 : 0;
            }
            return count;
        }

        /// Whether the replica on `from` may move to a zone without crowding it more than its own.
        boolean keepsZoneSpread(Host from, int zone) {
            return othersInZone(zone, from) <= othersInZone(from.zone, from);
        }

        List<Integer> nodeIds() {
            return replicas.stream().map(Host::id).sorted().toList();
        }
    }
}
