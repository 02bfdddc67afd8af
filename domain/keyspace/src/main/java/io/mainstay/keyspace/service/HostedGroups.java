package io.mainstay.keyspace.service;

import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.keyspace.placement.ClusterUsage;
import io.mainstay.keyspace.placement.PlacementParts;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.state.KeyspaceState;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/// Keeps a [KeyspaceNode] for each of this node's replicas, and runs their periodic and leader work. Thread-safe.
final class HostedGroups {
    final Map<Integer, KeyspaceNode> byId = new ConcurrentSkipListMap<>();
    final KeyspaceNode home;
    final KeyspaceCounters counters = new KeyspaceCounters();
    volatile BooleanSupplier isMonitored = () -> false;

    private final KeyspaceHost host;
    private final PlacementParts placement;
    private final Queue<KeyspaceNode> removed = new ConcurrentLinkedQueue<>();
    private volatile boolean isStopping;

    HostedGroups(KeyspaceHost host, PlacementParts placement) {
        this.host = host;
        this.placement = placement;
        this.home =
                new KeyspaceNode(
                        host, host.keyGroups().home(), new NodeQueries(host), this::shareMemory);
        byId.put(home.groupId, home);
    }

    void start(ServiceRuntime runtime) {
        host.rpc().serve(KeyspaceLeader.HEAP, (_, _, done) -> done.accept(host.heapBytes()));
        host.rpc()
                .serve(
                        NodeProber.HEALTH,
                        (_, group, done) ->
                                done.accept(
                                        byId.get(group) instanceof KeyspaceNode node
                                                ? new NodeProber.Health(
                                                        node.isHealthy(), node.run.id())
                                                : new NodeProber.Health(false, 0)));
        home.queries.start(byId.values(), counters);
        placement.keys().start(runtime);
        placement.keys().onReplica(this::attach);
        home.onStarted();
        runtime.every(ServiceRuntime.TICK, this::tick);
    }

    private AutoCloseable attach(Replica<KeyspaceMachine, CommandOutcome> replica) {
        KeyspaceNode node =
                replica.id() == home.groupId
                        ? home
                        : new KeyspaceNode(host, replica.id(), home.queries, this::shareMemory);
        replica.machine().reportScriptCallsWhile(() -> isMonitored.getAsBoolean());
        node.attach(replica, counters);
        byId.put(replica.id(), node);
        replica.onLeader(term -> KeyspaceLeader.start(term, node, home));
        replica.onLeader(placement::lead);
        return node.isHome()
                ? LeaderContext.NOTHING_TO_CLOSE
                : () -> {
                    byId.remove(replica.id());
                    removed.add(node);
                };
    }

    private void tick() {
        removed.removeIf(node -> !node.drain());
        for (KeyspaceNode node : byId.values()) {
            node.tick();
            if (!node.isHome()) {
                node.setStaying(
                        !isStopping
                                && placement.keys().serving(node.groupId) != null
                                && placement
                                        .groups()
                                        .nodesOf(node.groupId)
                                        .contains(node.run.node()));
            }
        }
        shareMemory();
    }

    private void shareMemory() {
        if (!placement.directory().rows().isEmpty()) {
            ClusterUsage usage = placement.usage().recent();
            for (KeyspaceNode node : byId.values()) {
                node.shareMemory(usage);
            }
        }
    }

    /// Sends all sessions to other replicas, because this node stops.
    void retireSessions() {
        isStopping = true;
        byId.values().forEach(node -> node.setStaying(false));
    }

    /// Releases the tickets that closed and retired sessions have left, and returns whether any remain.
    boolean releaseTickets() {
        boolean hasTickets = false;
        for (KeyspaceNode node : byId.values()) {
            if (!node.view().clients().tickets().ofRun(node.run.id()).isEmpty()) {
                node.tickets.tick(node.replica());
                hasTickets = true;
            }
        }
        return hasTickets;
    }

    long sum(ToLongFunction<KeyspaceState> measure) {
        long sum = 0;
        for (KeyspaceNode node : byId.values()) {
            sum += measure.applyAsLong(node.view());
        }
        return sum;
    }
}
