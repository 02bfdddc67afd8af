package io.mainstay.registry.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseHolder;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.OverrideRetention;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.api.RegistryTotals;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.ServiceSummary;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.command.RegistryCommand.ClearOverride;
import io.mainstay.registry.command.RegistryCommand.EnableProtection;
import io.mainstay.registry.command.RegistryCommand.PutMetadata;
import io.mainstay.registry.consul.ConsulCatalog;
import io.mainstay.registry.lease.EvictionDecider;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.shard.RegistryShards;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.ServiceSettingsTable;
import io.mainstay.registry.view.RegistryViews;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// The service registry of this node.
///
/// ```
/// change    → RegistryProposer → raft group → RegistryMachine
///           → LeaseTable, RegistryViews → response
/// heartbeat → LeaseTable
/// ticker    → EvictionDecider → evictions, proposed as changes
/// ```
/// Lifecycle: created before the raft groups, which call [#machineFor]. Call [#start] once they
/// run, and [#onListenersOpened] once the heads accept connections.
public final class RegistryService implements ServiceRegistry, AutoCloseable {
    private static final Duration TICK_INTERVAL = Duration.ofMillis(EvictionDecider.TICK_MS);
    static final Duration PRUNE_INTERVAL = Duration.ofSeconds(30);

    private static final long TYPICAL_INSTANCE_BYTES = 2_500;

    /// The raft group that stores the protection switch.
    static final int PROTECTION_GROUP = GroupKind.SERVICES.id(1);

    private final Platform platform;
    private final RegistryGroups groups;
    private final RegistryConfig config;
    private final LeaseTable table;
    private final RegistryViews views;
    private final LeaseManager leaseManager;
    private final RegistryProposer proposer;
    private final InstanceRegistrar registrar;
    private final InstanceAdmission admission;
    private final PushThread pushThread = new PushThread();
    private final PushEngine pushEngine;
    private final LongAdder heartbeats = new LongAdder();

    private final long createdNanos;
    private final ProvisionalRegistrar provisional;
    private final LocalRegistryState local;
    private final RegistryShards shards;
    private final LeaseRouting routing;
    private final StoreMemory memory;
    private final IncompleteReplicas incomplete;
    private final Map<Integer, RegistryMachine> machines;
    private final List<Threads.Handle> running = new ArrayList<>();
    private volatile @Nullable LeaseRpcService leaseRpc;

    private RegistryService(
            Platform platform,
            RegistryGroups groups,
            RegistryConfig config,
            InstanceProbe probe,
            MemoryTree tree) {
        this.platform = platform;
        this.groups = groups;
        this.incomplete = new IncompleteReplicas(groups);
        this.config = config;
        this.createdNanos = platform.clock().nanoTime();
        this.table = new LeaseTable(platform.clock()::nanoTime);
        this.views = new RegistryViews(config.recentWindowMs());
        this.memory = tree.store(StoreKind.INSTANCES);
        this.pushEngine =
                new PushEngine(
                        platform.clock(),
                        this::subscribedView,
                        config.pushBytesPerSecond(),
                        pushThread::wake,
                        platform.memory().pool(PoolKind.REGISTRY_SUBSCRIPTIONS));
        this.local =
                new LocalRegistryState(
                        platform.clock(), groups, table, views, pushEngine, this::isStillRenewing);
        this.shards = new RegistryShards(local, platform.clock(), tree, config.maxPendingBytes());
        this.machines = shards.machines();
        this.routing = new LeaseRouting(groups, shards);
        this.admission = new InstanceAdmission(memory, shards, views);
        this.proposer = new RegistryProposer(groups, shards, views);
        this.leaseManager =
                new LeaseManager(
                        platform.clock(),
                        table,
                        routing::unitOf,
                        config.protection(),
                        probe,
                        views::instance,
                        proposer::proposeEviction);

        this.provisional =
                new ProvisionalRegistrar(
                        platform.clock(),
                        groups,
                        new IsolationDetector(
                                config.isolationTimeout(), config.consistentNamespaces()),
                        table,
                        local,
                        routing,
                        group -> Objects.requireNonNull(machines.get(group)),
                        (registration, done) ->
                                proposer.submit(
                                        registration.registration().key(),
                                        registration,
                                        false,
                                        done));
        this.registrar =
                new InstanceRegistrar(
                        config.limits(),
                        table,
                        views,
                        leaseManager,
                        admission,
                        provisional,
                        proposer,
                        this::namespaces);
    }

    /// @param groups may be under construction; see [RegistryGroups]
    /// @param probe checks instances whose eviction is suspended; [InstanceProbe#NONE] for no
    ///     checks
    public static RegistryService open(
            Platform platform,
            RegistryGroups groups,
            RegistryConfig config,
            InstanceProbe probe,
            MemoryTree memory) {
        StoreMemory instances = memory.store(StoreKind.INSTANCES);
        RegistryService service = new RegistryService(platform, groups, config, probe, memory);
        instances.measureWith(service::heapBytes);
        instances.measureNamespacesWith(
                sink ->
                        service.machines
                                .values()
                                .forEach(machine -> machine.namespaceBytes().forEach(sink)));
        int maxInstances = config.limits().maxInstances();
        if (maxInstances > RegistryLimits.DEFAULT.maxInstances()) {
            instances.allow(maxInstances * TYPICAL_INSTANCE_BYTES);
        }
        return service;
    }

    private long heapBytes() {
        long bytes = views.removedBytes() + local.overlay().heapBytes() + shards.heapBytes();
        for (RegistryMachine machine : machines.values()) {
            bytes += machine.heapBytes();
        }
        return bytes;
    }

    /// Returns the state machine for a raft group of kind `SERVICES` or `REGISTRY`.
    public StateMachine<?, ?> machineFor(GroupInfo group) {
        return shards.machineFor(group);
    }

    /// Returns the number of slots that have moved to these raft groups.
    public long slotsIn(Collection<Integer> ids) {
        return shards.map().owners().values().stream().filter(ids::contains).count();
    }

    RegistryShards shards() {
        return shards;
    }

    /// Returns why this node can hold no more instances, or null.
    @Nullable String ownExcess() {
        int max = config.limits().maxInstances();
        return heldInstances() >= max
                ? "the registry has reached registry.max-instances (%d)".formatted(max)
                : memory.excessWith(1);
    }

    int heldInstances() {
        return table.size() + table.persistent().size();
    }

    long forwardedHeartbeats() {
        return leaseManager.forwardedHeartbeats();
    }

    private boolean isStillRenewing(AppliedChanges.Entry deletion) {
        return leaseRpc != null && provisional.isStillRenewing(deletion);
    }

    /// Starts the registry on a single node, without peers.
    public void start() {
        start(new PeerRpc(RpcTransport.STANDALONE));
    }

    /// Starts accepting changes. Call it after the raft groups have started. No lease expires
    /// before [#onListenersOpened].
    ///
    /// @param rpc sends requests to the other nodes of the cluster
    public void start(PeerRpc rpc) {
        incomplete.start();
        leaseManager.start(rpc, routing::leaders, routing::voters);
        leaseRpc =
                new LeaseRpcService(platform.clock(), table, leaseManager, rpc, routing::leaderOf);
        groups.all().forEach(group -> group.addListener(leadershipListener(group.id())));
        proposer.start(config);
        pushThread.start(platform.threads(), pushEngine);
    }

    /// Call it every [#PRUNE_INTERVAL].
    void pruneRecentChanges() {
        views.prune(groups.timeMs());
    }

    /// Frees the retained overrides that have expired. Call it every [#PRUNE_INTERVAL].
    void expireOverrides() {
        proposer.expireOverrides();
    }

    /// Sets which overrides outlive their instance. Call it on every node, before leases expire.
    public void retainOverridesBy(OverrideRetention newRetention) {
        proposer.retainOverridesBy(newRetention);
    }

    /// Starts lease expiry. Call it once, when the heads accept connections. Every lease restarts,
    /// with credit for the time since this service was created, during which no client could send
    /// heartbeats.
    public void onListenersOpened() {
        leaseManager.restartAllLeases(platform.clock().nanoTime() - createdNanos);
        running.add(platform.threads().every("mainstay-leases", TICK_INTERVAL, this::tick));
    }

    private RaftGroup.LeadershipListener leadershipListener(int id) {
        return new RaftGroup.LeadershipListener() {
            @Override
            public void onLeadershipGained(int term) {
                leaseManager.onLeadershipGained(id);
            }

            @Override
            public void onLeadershipLost(int term) {
                leaseManager.onLeadershipLost(id);
            }
        };
    }

    private void tick() {
        routing.updateLeadership(leaseManager);
        RegistryMachine protectionMachine = machines.get(PROTECTION_GROUP);
        leaseManager.tick(protectionMachine == null || protectionMachine.isProtectionEnabled());
        provisional.tick();
    }

    @Override
    public void register(
            InstanceRegistration registration, ClientOrigin origin, Consumer<Result<Long>> done) {
        registrar.register(registration, origin, done);
    }

    @Override
    public void registerIf(
            WriteCondition condition,
            InstanceRegistration registration,
            ClientOrigin origin,
            Consumer<Result<Long>> done) {
        registrar.registerIf(condition, registration, origin, done);
    }

    @Override
    public void cancel(InstanceKey key, Consumer<Result<Long>> done) {
        cancelAsOf(key, "", 0, done);
    }

    @Override
    public void cancelAsOf(
            InstanceKey key, String holder, long stampMs, Consumer<Result<Long>> done) {
        if (!provisional.cancel(key, isKnown(ReadScope.of(key)), done)) {
            boolean leavesTombstone = stampMs > 0 && admission.hasRoomForTombstone(key);
            proposer.submit(
                    key, proposer.cancellation(key, holder, stampMs, leavesTombstone), true, done);
        }
    }

    /// Cancels an instance, unless it has registered again since `seen`.
    public void cancelIfCurrent(RegisteredInstance seen, Consumer<Result<Long>> done) {
        long registration = Math.max(0, seen.registration());
        proposer.submit(seen.key(), proposer.eviction(seen.key(), registration), true, done);
    }

    @Override
    public void override(
            InstanceKey key, ServiceInstanceStatus status, Consumer<Result<Long>> done) {
        proposer.submit(null, key, new RegistryCommand.OverrideStatus(key, status), done);
    }

    @Override
    public void clearOverride(
            InstanceKey key, ServiceInstanceStatus declared, Consumer<Result<Long>> done) {
        proposer.submit(null, key, new ClearOverride(key, declared), done);
    }

    @Override
    public void restoreStatus(
            InstanceKey key, ServiceInstanceStatus fallback, Consumer<Result<Long>> done) {
        proposer.submit(null, key, new RegistryCommand.RestoreStatus(key, fallback), done);
    }

    @Override
    public void overrideWeight(InstanceKey key, int weight, Consumer<Result<Long>> done) {
        String error = weight == OWNER_WEIGHT ? null : RegistryLimits.validateWeight(weight);
        proposer.submit(error, key, new RegistryCommand.OverrideWeight(key, weight), done);
    }

    @Override
    public void putMetadata(
            InstanceKey key, SortedMap<String, String> entries, Consumer<Result<Long>> done) {
        String error = RegistryLimits.validate("metadata", entries);
        admission.admitMetadata(
                key,
                entries,
                done,
                admitted -> proposer.submit(error, key, new PutMetadata(key, entries), admitted));
    }

    @Override
    public void enableProtection(boolean enabled, Consumer<Result<Long>> done) {
        proposer.submit(PROTECTION_GROUP, new EnableProtection(enabled), false, done);
    }

    @Override
    public void releaseProtection(String namespace, String service, Consumer<Result<Long>> done) {
        if (!mayExist(new ServiceName(namespace, service))) {
            done.accept(ServiceRegistry.NOT_FOUND);
            return;
        }
        LeaseRpcService currentRpc = leaseRpc;
        if (currentRpc == null) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.UNAVAILABLE, "The registry is starting; try again."));
            return;
        }
        currentRpc.resumeEvictions(
                new ServiceName(namespace, service),
                succeeded ->
                        done.accept(
                                succeeded
                                        ? new Result.Applied<>(revisionOf(namespace, service))
                                        : new Result.Rejected<>(
                                                Result.Kind.UNAVAILABLE,
                                                "The leader for this service did not respond; try again.")));
    }

    private long revisionOf(String namespace, String service) {
        var found = view(namespace).service(service);
        return found == null ? 0 : found.revision();
    }

    /// Replaces the declared status and an operator's overrides. Rejected as stale if the instance
    /// has changed since `seen`.
    public void amend(
            RegisteredInstance seen,
            ServiceInstanceStatus declared,
            InstanceOverrides overrides,
            Consumer<Result<Long>> done) {
        submitOverrides(
                seen.key(),
                overrides,
                new RegistryCommand.Amend(seen.key(), revisionOf(seen), declared, overrides),
                done);
    }

    /// Like [#amend], and keeps the owner's status.
    public void setOverrides(
            RegisteredInstance seen, InstanceOverrides overrides, Consumer<Result<Long>> done) {
        submitOverrides(
                seen.key(),
                overrides,
                new RegistryCommand.SetOverrides(seen.key(), revisionOf(seen), overrides),
                done);
    }

    /// See [RegistryCommand.RetainOverrides].
    public void retainOverrides(
            InstanceKey key,
            InstanceOverrides overrides,
            int retentionMs,
            Consumer<Result<Long>> done) {
        var command = new RegistryCommand.RetainOverrides(key, overrides, retentionMs);
        admission.admitRetained(
                key,
                overrides,
                done,
                admitted ->
                        proposer.submit(
                                RegistryLimits.validate(overrides), key, command, admitted));
    }

    /// A provisional instance has a negative revision.
    private static long revisionOf(RegisteredInstance seen) {
        return Math.max(0, seen.revision());
    }

    private void submitOverrides(
            InstanceKey key,
            InstanceOverrides overrides,
            RegistryCommand command,
            Consumer<Result<Long>> done) {
        admission.admitMetadata(
                key,
                overrides.metadata(),
                done,
                admitted ->
                        proposer.submit(
                                RegistryLimits.validate(overrides), key, command, admitted));
    }

    /// Sets some of a service's settings, which only its protocol interprets. An empty value removes
    /// the entry. Settings are kept while the service has no instances.
    public void putSettings(
            ServiceName name, SortedMap<String, String> entries, Consumer<Result<Long>> done) {
        proposer.submit(
                RegistryLimits.validate("service settings", entries),
                new InstanceKey(name.namespace(), name.service(), "*"),
                new RegistryCommand.PutSettings(name.namespace(), name.service(), entries),
                done);
    }

    public SortedMap<String, String> settings(ServiceName name) {
        if (isSharded()) {
            return shards.directory().settings(name);
        }
        RegistryMachine machine = machines.get(groups.groupOf(name.namespace(), name.service()));
        return (machine == null ? ServiceSettingsTable.EMPTY : machine.settings()).of(name);
    }

    /// Returns the services of a namespace that have settings.
    public List<ServiceName> servicesWithSettings(String namespace) {
        if (isSharded()) {
            return shards.directory().withSettings(namespace);
        }
        return machines.values().stream()
                .flatMap(machine -> machine.settings().byService().keySet().stream())
                .filter(name -> name.namespace().equals(namespace))
                .toList();
    }

    /// Returns a live view of the keys of all persistent instances.
    public Set<InstanceKey> persistentInstances() {
        return table.persistent();
    }

    /// Returns whether this node leads the raft group of a service.
    public boolean isLeader(ServiceName name) {
        return leaseManager.isLeader(name);
    }

    @Override
    public RenewOutcome renew(InstanceKey key, long ownerStampMs, ClientOrigin origin) {
        LeaseSlot slot = table.find(key);
        if (slot == null) {
            return isKnown(ReadScope.of(key)) && table.persistent().contains(key)
                    ? RenewOutcome.RENEWED
                    : RenewOutcome.NOT_FOUND;
        }
        if (ownerStampMs > slot.ownerStampMs()) {
            return RenewOutcome.STALE_REGISTRATION;
        }
        if (!slot.renew(platform.clock().nanoTime())) {
            return RenewOutcome.NOT_FOUND;
        }
        leaseManager.onHeartbeat(slot, origin);
        heartbeats.increment();
        return RenewOutcome.RENEWED;
    }

    /// Returns the engine that pushes service changes to subscribers.
    public PushEngine pushEngine() {
        return pushEngine;
    }

    ConsulCatalog consulCatalog(RegistryReadBarrier barrier, PeerRpc rpc) {
        return new ConsulCatalog(
                new RegistryCatalogBackend(
                        this, barrier, groups, local, routing, proposer, admission),
                platform.clock(),
                rpc);
    }

    ServiceInstancesView subscribedView(ServiceName name) {
        if (isSharded()) {
            return shards.loader().subscribedView(name);
        }
        return incomplete.holds(name)
                ? ServiceInstancesView.empty(name, -1)
                : local.committedView(name);
    }

    /// Evicts an instance whose session ended, unless its lease has another holder by now, or it
    /// registered again after the offset `registration`.
    public void evict(InstanceKey key, long registration, LeaseHolder ended) {
        leaseManager.onSessionEnded(key, registration, ended);
    }

    @Override
    public boolean isSharded() {
        return shards.isActive();
    }

    @Override
    public boolean isComplete() {
        return !isSharded() && incomplete.isEmpty();
    }

    @Override
    public boolean isKnown(ReadScope scope) {
        return isSharded() ? shards.loader().isKnown(scope) : !incomplete.affects(scope);
    }

    @Override
    public void load(ReadScope scope, Consumer<Result<Result.Empty>> done) {
        if (isKnown(scope)) {
            done.accept(Result.DONE);
        } else if (isSharded()) {
            shards.loader().load(scope, false, done);
        } else {
            done.accept(IncompleteReplicas.UNAVAILABLE);
        }
    }

    @Override
    public RegistryView directory(String namespace) {
        return isSharded() ? shards.directory().of(namespace) : view(namespace);
    }

    @Override
    public List<ServiceSummary> summaries(String namespace) {
        return shards.directory().summaries(namespace);
    }

    @Override
    public boolean mayExist(ServiceName name) {
        return isSharded()
                ? shards.directory().mayExist(name)
                : ServiceRegistry.super.mayExist(name) || incomplete.holds(name);
    }

    @Override
    public RegistryView view(String namespace) {
        return views.view(namespace);
    }

    @Override
    public boolean isOutdated() {
        return groups.isOutdated();
    }

    @Override
    public List<String> namespaces() {
        return isSharded() ? shards.directory().namespaces() : views.namespaces();
    }

    @Override
    public Optional<RegisteredInstance> instance(InstanceKey key) {
        return views.instance(key);
    }

    @Override
    public void leases(String namespace, String service, Consumer<Map<String, LeaseView>> done) {
        LeaseRpcService currentRpc = leaseRpc;
        if (currentRpc == null) {
            done.accept(Map.of());
            return;
        }
        currentRpc.fetchLeases(
                new ServiceName(namespace, service),
                serviceLeases -> {
                    TreeMap<String, LeaseView> byId = new TreeMap<>();
                    serviceLeases.forEach(lease -> byId.put(lease.key().instanceId(), lease));
                    done.accept(byId);
                });
    }

    @Override
    public ProtectionView protection() {
        return leaseManager.protection();
    }

    @Override
    public RegistryTotals totals() {
        return new RegistryTotals(heartbeats.sum(), local.changeCount());
    }

    @Override
    public Subscription subscribe(String namespace, Consumer<RegistryView> listener) {
        return views.subscribe(namespace, listener);
    }

    /// Stops lease expiry and pushes. The raft groups are closed by their owner.
    @Override
    public void close() {
        running.forEach(Threads.Handle::close);
        pushThread.close();
        shards.close();
    }
}
