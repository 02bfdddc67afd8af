package io.mainstay.registry.shard;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.ShardMap;
import io.mainstay.registry.state.ShardMapMachine;
import io.mainstay.registry.state.SlotOwnership;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// This node's part in the sharded registry. Thread-safe.
///
/// ```
/// local replica ─────────────────────────┐
/// leader's FeedServer → GroupFollower ───┴→ SlotCache → LocalRegistry
/// ```
/// Until the cluster has shards it is not [active][#isActive], and passes all changes on as they are.
public final class RegistryShards implements AutoCloseable {
    private static final int TICKS_PER_SECOND = 10;
    private static final int SWEPT_SLOTS_PER_SECOND = 64;

    /// Above the longest wait of a reader.
    private static final Duration MIN_IDLE = Duration.ofSeconds(12);

    private final LocalRegistry local;
    private final SlotCache cache;
    private final ScopeLoader loader;
    private final ServiceDirectory directory;
    private final ShardWriter writer;
    private final ShardMapMachine map = new ShardMapMachine(this::onMapChanged);
    private final ReplicatedService<ShardMapMachine, Boolean> maps =
            ReplicatedService.builder(MachineId.REGISTRY_SHARDS, GroupInfo::isMeta, _ -> map)
                    .build();
    private final ReplicatedService<RegistryMachine, Result<Long>> replicas;
    private final Map<Integer, RegistryMachine> machines = new ConcurrentHashMap<>();
    private final Map<Integer, GroupFollower> followers = new ConcurrentSkipListMap<>();
    private final AtomicLong tickets = new AtomicLong();
    private final AtomicBoolean isTickScheduled = new AtomicBoolean();

    /// The ownership that each local replica has last published. Guarded by the cache, like `ticks`.
    private final Map<Integer, SlotOwnership> ownerships = new HashMap<>();

    private long ticks;

    private volatile Map<Integer, FeedServer> servers = Map.of();
    private volatile @Nullable ShardContext context;
    private volatile @Nullable FullNodeTracker fullNodes;
    private volatile boolean isActive;

    /// The newest map that a shard's leader has sent.
    private volatile ShardMap reportedMap = map.view();

    public RegistryShards(
            LocalRegistry local, Clock clock, MemoryTree memory, long maxPendingBytes) {
        this.local = local;
        this.cache = new SlotCache(local, clock, memory);
        this.loader =
                new ScopeLoader(
                        cache,
                        clock,
                        tickets::incrementAndGet,
                        group -> follower(group).schedule());
        this.directory = new ServiceDirectory(cache, local.views());
        this.replicas =
                ReplicatedService.builder(MachineId.REGISTRY, _ -> true, this::newMachine)
                        .maxPendingBytes(maxPendingBytes)
                        .replies(WriteReply.OF_RESULT)
                        .query(SlotMover.REPORT)
                        .query(SlotMover.EXPORT)
                        .build();
        this.writer =
                new ShardWriter(
                        replicas,
                        name -> ownerOf(SlotOwnership.slotOf(name)),
                        loader,
                        task -> context().execute(task),
                        clock,
                        maxPendingBytes);
    }

    /// Returns the state machine for `meta`.
    public StateMachine<?, ?> mapMachineFor(GroupInfo meta) {
        return ReplicatedService.machinesFor(meta, List.of(maps)).getFirst();
    }

    /// Returns the state machine for a services group or a shard.
    public StateMachine<?, ?> machineFor(GroupInfo group) {
        return ReplicatedService.machinesFor(group, List.of(replicas)).getFirst();
    }

    private RegistryMachine newMachine(GroupInfo group) {
        RegistryMachine machine =
                new RegistryMachine(
                        applied -> onPublished(group, applied),
                        group.isPlaced() ? SlotOwnership.NONE : SlotOwnership.ALL);
        machines.put(group.id(), machine);
        return machine;
    }

    /// Returns a live view of the local state machines, by raft group.
    public Map<Integer, RegistryMachine> machines() {
        return Collections.unmodifiableMap(machines);
    }

    /// @param cacheIdle the time after which what nobody reads is dropped
    /// @param ownExcess returns why this node has no room for more instances, or null
    public void start(ShardContext node, Duration cacheIdle, Supplier<@Nullable String> ownExcess) {
        FullNodeTracker tracker = new FullNodeTracker(node);
        fullNodes = tracker;
        servers =
                replicas.perReplica(
                        replica ->
                                new FeedServer(
                                        replica,
                                        local.views(),
                                        node.rpc(),
                                        node.platform().clock()));
        replicas.onReplica(
                replica ->
                        () -> {
                            if (replica.group().isRemoved()) {
                                machines.remove(replica.id(), replica.machine());
                            }
                        });
        replicas.start(node.runtime());
        synchronized (cache) {
            context = node;
            if (hasMoves()) {
                activate(true);
            }
        }
        node.runtime()
                .leaderCalls()
                .serve(
                        FeedProtocol.PULL,
                        (group, request, done) -> {
                            if (servers.get(group.id()) instanceof FeedServer server) {
                                server.pull(
                                        request,
                                        result ->
                                                done.accept(
                                                        result.map(
                                                                page ->
                                                                        withMapIfNeeded(
                                                                                request, page))));
                            } else {
                                done.accept(LeaderCalls.notLeader(group.id()));
                            }
                        });
        node.rpc()
                .serve(
                        FeedProtocol.CHANGED,
                        (_, group, done) -> {
                            done.accept(true);
                            if (isActive) {
                                follower(group).onChanged();
                            }
                        });
        maps.onLeader(leader -> new SlotMover(node, leader, replicas));
        maps.start(node.runtime());

        node.runtime()
                .every(
                        ServiceRuntime.TICK,
                        () -> {
                            if (isActive) {
                                tracker.tick(ownExcess.get());
                            }
                            if ((isActive || !node.pool().shards().isEmpty())
                                    && !isTickScheduled.getAndSet(true)) {
                                node.execute(() -> tick(cacheIdle));
                            }
                        });
    }

    private FeedProtocol.FeedPage withMapIfNeeded(
            FeedProtocol.Pull request, FeedProtocol.FeedPage page) {
        return page.revisions().size() < request.slots().size()
                ? new FeedProtocol.FeedPage(
                        page.revisions(), page.updates(), page.removals(), page.isLast(), map())
                : page;
    }

    /// The next tick follows it. Needs the lock.
    private void onMapReported(ShardMap reported) {
        if (reported.isAfter(reportedMap)) {
            reportedMap = reported;
        }
    }

    private boolean hasMoves() {
        return map.view().lastMove() > 0
                || machines.values().stream().anyMatch(RegistryMachine::hasMovedSlots);
    }

    private ShardContext context() {
        return Check.present(context, "The registry's shards are not started");
    }

    private GroupFollower follower(int group) {
        return followers.computeIfAbsent(
                group,
                _ ->
                        new GroupFollower(
                                group,
                                context(),
                                cache,
                                replicas,
                                tickets::incrementAndGet,
                                this::onMapReported));
    }

    /// Attaches the slots to the services groups, whose services are in the views already.
    ///
    /// @param hasMissedMoves whether slots may have moved unnoticed, so that the views say nothing about them
    private void activate(boolean hasMissedMoves) {
        if (isActive) {
            return;
        }
        for (CachedSlot slot : cache.slots) {
            cache.assign(slot, context().homes().get().groupOfSlot(slot.number));
            var home = Objects.requireNonNull(replicas.local(slot.group));
            slot.source = home.machine();
            slot.settings = home.machine().settings();
            slot.revision = hasMissedMoves ? 0 : Math.max(0, home.group().status().appliedOffset());
            slot.updatedMs = local.timeMs();
            slot.hasDirectory = !hasMissedMoves;
        }
        isActive = true;
        if (hasMissedMoves) {
            cache.detach(cache.slots);
        }
        followMap();
    }

    private void onPublished(GroupInfo group, AppliedChanges applied) {
        RegistryMachine machine = machines.get(group.id());
        if (machine == null) {
            return;
        }
        synchronized (cache) {
            if (context != null && machine.hasMovedSlots()) {
                activate(machine.slots().ownership().move() > 1);
            }
            if (isActive) {
                applyToCache(group.id(), machine, applied);
            } else if (!group.isPlaced()) {
                local.apply(applied);
                applied.services().forEach(local::push);
            }
        }
        if (servers.get(group.id()) instanceof FeedServer server) {
            server.onPublished(applied);
        }
    }

    private void applyToCache(int group, RegistryMachine machine, AppliedChanges applied) {
        SlotOwnership ownership = machine.slots().ownership();
        if (ownership.equals(ownerships.put(group, ownership))) {
            cache.apply(machine, applied);
            return;
        }
        cache.detach(
                cache.attachedTo(machine).stream()
                        .filter(slot -> !ownership.isReadable(slot.number))
                        .toList());
        cache.apply(machine, applied);
        // A slot may have left and returned since the last publish.
        cache.attach(cache.attachedTo(machine), machine);
    }

    private void onMapChanged() {
        if (context == null) {
            return;
        }
        synchronized (cache) {
            activate(map.view().lastMove() > 1);
            followMap();
        }
        followers.values().forEach(GroupFollower::schedule);
        context().execute(writer::retry);
    }

    /// Detaches the slots that have moved, or whose replica no longer serves.
    private void followMap() {
        Map<Integer, Optional<RegistryMachine>> serving = new HashMap<>();
        List<CachedSlot> detached = new ArrayList<>();
        for (CachedSlot slot : cache.slots) {
            int owner = ownerOf(slot.number);
            if (slot.group != owner) {
                cache.assign(slot, owner);
            }
            Optional<RegistryMachine> machine =
                    serving.computeIfAbsent(
                            owner,
                            _ ->
                                    Optional.ofNullable(replicas.serving(owner))
                                            .map(Replica::machine));
            if (slot.isAttached() && !machine.equals(Optional.ofNullable(slot.source))) {
                detached.add(slot);
            }
        }
        cache.detach(detached);
        serving.keySet().forEach(this::follower);
    }

    private void tick(Duration cacheIdle) {
        isTickScheduled.set(false);
        long tick;
        synchronized (cache) {
            activate(false);
            followMap();
            tick = ticks++;
        }
        if (tick % TICKS_PER_SECOND == 0) {
            sweep(
                    (int) (tick / TICKS_PER_SECOND * SWEPT_SLOTS_PER_SECOND % SlotMap.SLOTS),
                    cacheIdle);
        }
        followers.values().forEach(GroupFollower::run);
        writer.retry();
    }

    /// Renews the subscribers' watches, and drops idle ones that could be loaded again.
    private void sweep(int firstSlot, Duration cacheIdle) {
        for (ReadScope scope : local.subscribedScopes()) {
            if (loader.isKnown(scope)
                    && scope.isWithinService()
                    && local.awaitsFirstPush(scope.serviceName())) {
                local.push(loader.subscribedView(scope.serviceName()));
            }
        }
        synchronized (cache) {
            boolean isShort = cache.isShortOfWatches();
            cache.dropIdle(
                    cache.slots.subList(firstSlot, firstSlot + SWEPT_SLOTS_PER_SECOND).stream()
                            .filter(slot -> isShort || follower(slot.group).isReachable())
                            .toList(),
                    (isShort ? MIN_IDLE : cacheIdle).toNanos());
        }
    }

    public boolean hasPeers() {
        return !context().rpc().transport().others().isEmpty();
    }

    /// Whether the cluster has shards. The methods below need that, except for [#heapBytes] and [#excess].
    public boolean isActive() {
        return isActive;
    }

    public ScopeLoader loader() {
        return loader;
    }

    public ServiceDirectory directory() {
        return directory;
    }

    public ShardWriter writer() {
        return writer;
    }

    public Collection<Replica<RegistryMachine, Result<Long>>> replicas() {
        return replicas.locals();
    }

    /// Returns the heap of what is cached from other nodes.
    public long heapBytes() {
        return cache.heapBytes();
    }

    /// Returns why some node has no room for more instances, or null.
    public @Nullable String excess() {
        return fullNodes instanceof FullNodeTracker tracker ? tracker.excess() : null;
    }

    public int ownerOf(int slot) {
        return map().ownerOf(slot, context().homes().get());
    }

    public ShardMap map() {
        ShardMap own = map.view();
        return reportedMap.isAfter(own) ? reportedMap : own;
    }

    public List<DataGroup> groups() {
        return context().pool().shards();
    }

    /// Returns -1 if no leader is known.
    public int leaderOf(int group) {
        var replica = replicas.serving(group);
        return replica != null && replica.group().hasLiveLeader()
                ? replica.group().status().leader()
                : context().leaders().applyAsInt(group);
    }

    public boolean isReachable(int group) {
        return follower(group).isReachable();
    }

    /// Returns a value that identifies this node's leadership of a slot whose leases it has; null if there is none.
    public @Nullable SlotTerm termOf(int slot) {
        var replica = replicas.local(ownerOf(slot));
        return replica != null
                        && replica.isLeader()
                        && replica.machine().equals(cache.slots.get(slot).source)
                ? new SlotTerm(replica.id(), replica.leaderTerm())
                : null;
    }

    public record SlotTerm(int group, int term) {}

    @Override
    public void close() {
        maps.close();
        replicas.close();
    }
}
