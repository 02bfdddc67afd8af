package io.mainstay.kernel.controller;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.ReplicaListener;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.AssignedGroupProvisioner;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupConstraints;
import io.mainstay.kernel.placement.GroupProvisioner;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Runs this node's part in placing the data groups: the [PlacementController], the
/// [ReplicaReconciler] and the [MoveExecutor].
///
/// Thread-safe. The parts are guarded by this object, and no step blocks.
public final class PlacementService
        implements GroupProvisioner, AssignedGroupProvisioner, AutoCloseable {
    /// The max delay between an event and the next step.
    private static final Duration TICK = Duration.ofMillis(10);

    private static final Duration IDLE_TICK = Duration.ofSeconds(1);

    private final PlacementContext context;
    private final PlacementConfig config;
    private final ClusterObserver observer;
    private final PlacementController controller;
    private final ReplicaReconciler replicas;
    private final MoveExecutor moves;
    private final GroupRecovery recovery;
    private final GroupRequests requests;
    private final AssignedGroupRequests assignments;
    private volatile Set<Integer> deadNodes = Set.of();
    private volatile Threads.@Nullable Ticker ticker;
    private volatile boolean isMinFactorStored;

    /// @param intent returns this node's view; call [#wakeUp] when it changes
    public PlacementService(
            RaftGroups groups,
            Supplier<DataGroups> intent,
            ClusterProbe probe,
            PlacementConfig config,
            Clock clock) {
        this.config = config;
        this.context = new PlacementContext(groups, intent, probe, clock, this::wakeUp);
        this.observer = new ClusterObserver(context, config);
        this.controller = new PlacementController(context, observer, config.autoBalance());
        this.replicas = new ReplicaReconciler(context);
        this.moves = new MoveExecutor(context);
        this.recovery = new GroupRecovery(context);
        this.requests = new GroupRequests(context);
        this.assignments = new AssignedGroupRequests(context, observer);
    }

    /// Starts the thread that calls [#tick]. Call it once the domains have started.
    public void start(Threads threads) {
        ticker =
                threads.every(
                        "mainstay-placement",
                        TICK,
                        IDLE_TICK,
                        () -> {
                            tick();
                            return false;
                        });
        context.groups.addReplicaListener(new WakeOnLeadership());
        wakeUp();
    }

    /// Schedules a tick. Cheap, and callable on any thread.
    public void wakeUp() {
        Threads.Ticker running = ticker;
        if (running != null) {
            running.wakeUp();
        }
    }

    /// Starts or continues every step that is due.
    public synchronized void tick() {
        context.runCallbacks();
        storeSettings();
        observer.observe();
        deadNodes = observer.deadNodes();
        requests.tick();
        assignments.tick();
        replicas.reconcile();
        moves.reconcile();
        recovery.reconcile();
        controller.tick();
    }

    private void storeSettings() {
        DataGroups intent = context.intent();
        // A registered node gets replicas, and until then it counts as having every role.
        if (context.probe.areRolesPublished(context.self)
                && !Objects.equals(
                        intent.acceptsReplicas().get(context.self), config.acceptsReplicas())) {
            context.start(
                    "register",
                    () ->
                            context.submit(
                                    new DataGroupCommand.RegisterNode(
                                            context.self, config.acceptsReplicas())));
        }
        // Created on demand, these groups would need all five nodes when the next queue is
        // declared.
        if (intent.effectiveQueueFactor(0) == DataGroups.MAX_FACTOR
                && !intent.requestedFactors().contains(DataGroups.MAX_FACTOR)) {
            context.start(
                    "request factor " + DataGroups.MAX_FACTOR,
                    () ->
                            context.submit(
                                    new DataGroupCommand.RequestFactor(DataGroups.MAX_FACTOR)));
        }
        // Only once, or nodes with different settings would overwrite each other forever.
        if (config.minFactor() == 0 || config.minFactor() == intent.minFactor()) {
            isMinFactorStored = true;
        }
        if (!isMinFactorStored) {
            context.start(
                    "store the minimum factor",
                    () ->
                            context.submit(new DataGroupCommand.SetMinFactor(config.minFactor()))
                                    .thenApply(stored -> isMinFactorStored = stored));
        }
    }

    @Override
    public CompletableFuture<Integer> ensureGroups(int requestedFactor, NodePool wanted) {
        return ensureQueueGroups(context.intent().effectiveFactor(requestedFactor), wanted);
    }

    /// Like [#ensureGroups], with the [factor of a queue][DataGroups#effectiveQueueFactor].
    public CompletableFuture<Integer> ensureQueueGroups(int requestedFactor, NodePool wanted) {
        int effective = context.intent().effectiveQueueFactor(requestedFactor);
        CompletableFuture<Integer> factor =
                requests.ensureGroups(
                        isMinFactorStored ? effective : Math.max(effective, config.minFactor()),
                        wanted);
        if (!factor.isDone()) {
            wakeUp();
        }
        return factor;
    }

    @Override
    public CompletableFuture<Integer> ensureGroupOn(int factor, List<Integer> nodes) {
        return assignments.ensureGroupOn(factor, nodes);
    }

    /// Has the controller keep at least `count` [shards][DataGroups#shards] in a pool of the role
    /// `services` or `keys`. The caller repeats this until they exist.
    public void requestShards(NodePool pool, int count) {
        if (context.intent().requestedShards().getOrDefault(pool, 0) < count) {
            var _ = context.submit(new DataGroupCommand.RequestShards(pool, count));
        }
    }

    /// Returns the nodes that have been down for [PlacementConfig#rebuildAfter].
    public Set<Integer> deadNodes() {
        return deadNodes;
    }

    public GroupConstraints constraints() {
        return context.intent().constraints();
    }

    /// Whether no group is moving and the planner has nothing to do, as far as this node knows.
    /// Leadership transfers and the deletion of old replicas may still follow.
    public synchronized boolean isBalanced() {
        return controller.isBalanced();
    }

    /// Like [#isBalanced], as if automatic balancing were on.
    public synchronized boolean isEven() {
        return controller.isIdle(true);
    }

    /// Has the controller balance the replicas once, even if automatic balancing is off.
    ///
    /// @return whether the request is stored
    public CompletableFuture<Boolean> rebalance() {
        return context.submit(new DataGroupCommand.SetRebalancing(true));
    }

    /// Moves a group to these nodes. Automatic balancing may move it again.
    ///
    /// @param replicas as many as the group has now
    /// @return whether the move has begun; false if the group has changed since it was read
    public CompletableFuture<Boolean> assign(DataGroup group, List<Integer> replicas) {
        Check.that(
                Set.copyOf(replicas).size() == group.replicas().size(),
                "raft group %d needs %d replicas, not %s",
                group.id(),
                group.replicas().size(),
                replicas);
        int leader = replicas.contains(group.leader()) ? group.leader() : replicas.getLast();
        return context.submit(
                new DataGroupCommand.Assign(group.id(), group.version(), replicas, leader));
    }

    @Override
    public void close() {
        Threads.Ticker running = ticker;
        if (running != null) {
            running.close();
        }
        requests.close();
    }

    private final class WakeOnLeadership implements ReplicaListener, RaftGroup.LeadershipListener {
        @Override
        public void onAdded(RaftGroup replica) {
            replica.addListener(this);
        }

        @Override
        public void onRemoved(RaftGroup replica) {}

        @Override
        public void onLeadershipGained(int term) {
            wakeUp();
        }

        @Override
        public void onLeadershipLost(int term) {}
    }
}
