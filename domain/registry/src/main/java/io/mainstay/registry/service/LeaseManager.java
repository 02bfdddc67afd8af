package io.mainstay.registry.service;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseHolder;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryCommand.Evict;
import io.mainstay.registry.lease.EvictionDecider;
import io.mainstay.registry.lease.EvictionLogAggregator;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.lease.LeaseTable.ServiceLeases;
import io.mainstay.registry.lease.PeerHeartbeatTracker;
import io.mainstay.registry.lease.PendingSessionEvictions;
import io.mainstay.registry.lease.ProtectionConfig;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// Runs the [EvictionDecider] on the ticker thread: passes it the leases of the raft groups that
/// this node leads, proposes its evictions, and starts its probes. Events from other threads wait
/// in a queue until the next tick.
final class LeaseManager {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseManager.class);

    /// Maximum number of scopes with suspended evictions that are reported to other nodes.
    private static final int MAX_REPORTED_SCOPES = 100;

    private final Clock clock;
    private final LeaseTable table;
    private final ToIntFunction<ServiceName> groupOf;
    private final EvictionDecider decider;
    private final EvictionLogAggregator logAggregator = new EvictionLogAggregator();
    private final InstanceProbe probe;
    private final Function<InstanceKey, Optional<RegisteredInstance>> instances;
    private final BiConsumer<Evict, Consumer<Result<Long>>> evict;
    private final ConcurrentHashMap<Integer, Boolean> ledGroups = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final PendingSessionEvictions pendingEvictions;
    private final AtomicLong gainedLeaderships = new AtomicLong();

    // Confined to the ticker thread.
    private final List<ServiceLeases> ledServices = new ArrayList<>();
    private long ledServicesVersion;

    private volatile ProtectionView protection;
    private volatile @Nullable HeartbeatExchange exchange;

    LeaseManager(
            Clock clock,
            LeaseTable table,
            ToIntFunction<ServiceName> groupOf,
            ProtectionConfig config,
            InstanceProbe probe,
            Function<InstanceKey, Optional<RegisteredInstance>> instances,
            BiConsumer<Evict, Consumer<Result<Long>>> evict) {
        this.clock = clock;
        this.table = table;
        this.groupOf = groupOf;
        this.decider = new EvictionDecider(config);
        this.pendingEvictions = new PendingSessionEvictions(decider.peers());
        this.probe = probe;
        this.instances = instances;
        this.evict = evict;
        this.protection =
                new ProtectionView(
                        config.enabled(),
                        new ProtectionView.Scope("", "*", false, 0, 0, 0, ""),
                        List.of());
    }

    /// Starts the heartbeat exchange with the other nodes.
    ///
    /// @param leaders see [HeartbeatExchange], also for `voters`
    void start(
            PeerRpc rpc, Supplier<Map<Integer, Integer>> leaders, Supplier<Set<Integer>> voters) {
        logAggregator.setNodeNameResolver(rpc.transport()::displayName);
        exchange =
                new HeartbeatExchange(
                        clock,
                        rpc,
                        groupOf,
                        leaders,
                        voters,
                        table,
                        decider.peers(),
                        this::onSessionEnded,
                        events::add);
    }

    /// Records a heartbeat or registration that this node received.
    void onHeartbeat(LeaseSlot slot, ClientOrigin origin) {
        HeartbeatExchange currentExchange = exchange;
        slot.recordOrigin(
                origin, currentExchange == null ? 0 : currentExchange.self(), clock.nanoTime());
        if (currentExchange != null) {
            currentExchange.onHeartbeat(slot);
        }
    }

    /// Evicts an instance whose session ended, unless its lease has another holder by now, or it
    /// registered again after the offset `registration`. The leader of its raft group decides. In a
    /// cluster, the leader first waits until the other nodes have forwarded their earlier
    /// heartbeats.
    ///
    /// @param session see [LeaseHolder]
    void onSessionEnded(InstanceKey key, long registration, LeaseHolder session) {
        HeartbeatExchange currentExchange = exchange;
        int self = currentExchange == null ? 0 : currentExchange.self();
        boolean isLocalSession = session.node() == 0;
        PendingSessionEvictions.SessionEnd end =
                new PendingSessionEvictions.SessionEnd(
                        key,
                        registration,
                        isLocalSession ? new LeaseHolder(self, session.session()) : session);
        if (currentExchange == null || currentExchange.isSingleNode()) {
            evictEnded(end);
        } else if (isLocalSession && mayBeStale(key)) {
            LOG.debug(
                    "Session of {} ended right after a heartbeat gap; leaving the eviction to lease expiry",
                    key);
        } else if (isLeader(ServiceName.of(key))) {
            events.add(() -> pendingEvictions.add(end));
        } else if (isLocalSession) {
            currentExchange.onSessionEnded(key, registration, session.session());
        }
    }

    /// Returns whether the last heartbeats may be stale. The client may then have moved to a node
    /// that is currently unreachable.
    private boolean mayBeStale(InstanceKey key) {
        LeaseSlot slot = table.find(key);
        return slot != null && slot.mayBeStale();
    }

    private void evictEnded(PendingSessionEvictions.SessionEnd end) {
        LeaseSlot slot = table.find(end.key());
        if (slot != null && slot.endsWith(end.session(), clock.nanoTime())) {
            evict.accept(
                    new Evict(end.key(), end.registration()),
                    outcome -> {
                        // If the eviction is rejected or its outcome is unknown, the lease expires
                        // anyway.
                    });
        }
    }

    long forwardedHeartbeats() {
        return exchange instanceof HeartbeatExchange current ? current.received() : 0;
    }

    ProtectionView protection() {
        return protection;
    }

    boolean isLeader(ServiceName name) {
        return ledGroups.containsKey(groupOf.applyAsInt(name));
    }

    void onLeadershipGained(int group) {
        long now = clock.nanoTime();
        for (ServiceLeases service : table.services()) {
            if (groupOf.applyAsInt(service.name()) == group) {
                service.byInstanceId().values().forEach(slot -> slot.restartLease(now));
            }
        }
        ledGroups.put(group, true);
        gainedLeaderships.incrementAndGet();
        HeartbeatExchange currentExchange = exchange;
        if (currentExchange != null && !currentExchange.isSingleNode()) {
            // The previous leader may be down, in which case its clients are backing off.
            events.add(() -> restartLeases(group));
        }
    }

    private void restartLeases(int group) {
        long now = clock.nanoTime();
        for (ServiceLeases service : table.services()) {
            if (groupOf.applyAsInt(service.name()) == group) {
                service.byInstanceId()
                        .values()
                        .forEach(
                                slot ->
                                        slot.restartLeaseAfterOutage(
                                                PeerHeartbeatTracker.PEER_TIMEOUT_MS * 1_000_000,
                                                now));
            }
        }
    }

    void onLeadershipLost(int group) {
        ledGroups.remove(group);
    }

    /// Restarts all leases, with credit for `outageNanos` during which no client could send
    /// heartbeats.
    void restartAllLeases(long outageNanos) {
        events.add(
                () -> {
                    long now = clock.nanoTime();
                    for (ServiceLeases service : table.services()) {
                        service.byInstanceId()
                                .values()
                                .forEach(slot -> slot.restartLeaseAfterOutage(outageNanos, now));
                    }
                });
    }

    /// Resumes the suspended evictions of a service. `done` runs on the ticker thread.
    void resumeEvictions(ServiceName name, Runnable done) {
        events.add(
                () -> {
                    for (ServiceLeases service : table.services()) {
                        if (service.name().equals(name)) {
                            decider.resumeEvictions(service, clock.nanoTime());
                        }
                    }
                    done.run();
                });
    }

    void tick(boolean protectionEnabled) {
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
        }
        pendingEvictions.pollDue().stream()
                .filter(end -> isLeader(ServiceName.of(end.key())))
                .forEach(this::evictEnded);
        decider.setEnabled(protectionEnabled);
        updateLedServices();
        long now = clock.nanoTime();
        EvictionDecider.Decision decision = decider.tick(now, ledServices);
        for (EvictionLogAggregator.Line line : logAggregator.tick(now, decision)) {
            LOG.atLevel(line.warning() ? Level.WARN : Level.INFO).log(line.text());
        }
        decision.evictions().forEach(this::evict);
        decision.probes().forEach(this::startProbe);
        publishStatus(decision, now);
    }

    /// A node of a large cluster leads few of the services that it holds, so most ticks skip the others.
    private void updateLedServices() {
        long version = table.servicesVersion() + gainedLeaderships.get();
        if (version != ledServicesVersion) {
            ledServicesVersion = version;
            ledServices.clear();
            ledServices.addAll(table.services());
        }
        ledServices.removeIf(service -> !isLeader(service.name()));
    }

    private void evict(LeaseSlot slot) {
        evict.accept(
                new Evict(slot.key(), slot.registration()),
                outcome -> {
                    switch (outcome) {
                        case Result.Applied<Long> _ -> {}
                        case Result.Rejected<Long> missing
                                when missing.kind() == Result.Kind.NOT_FOUND -> {}
                        case Result.Rejected<Long> _, Result.Unknown<Long> _ -> {
                            events.add(
                                    () -> {
                                        logAggregator.onEvictionFailed(outcome.toString());
                                        slot.restartLease(clock.nanoTime());
                                    });
                        }
                    }
                });
    }

    private void startProbe(LeaseSlot slot) {
        Consumer<InstanceProbe.ProbeResult> onResult =
                verdict -> events.add(() -> decider.onProbeResult(slot, verdict));
        Optional<RegisteredInstance> instance = instances.apply(slot.key());
        if (instance.isEmpty()) {
            onResult.accept(InstanceProbe.ProbeResult.INCONCLUSIVE);
            return;
        }
        RegisteredInstance found = instance.get();
        RegisteredInstance.Endpoint endpoint =
                found.port().enabled() ? found.port() : found.securePort();
        String host = found.ip().isEmpty() ? found.host() : found.ip();
        if (host.isEmpty() || endpoint.number() == 0) {
            onResult.accept(InstanceProbe.ProbeResult.INCONCLUSIVE);
        } else {
            probe.probe(host, endpoint.number(), slot.address(), onResult);
        }
    }

    private void publishStatus(EvictionDecider.Decision decision, long now) {
        Check.that(!decision.scopes().isEmpty(), "The eviction decision has no global scope");
        List<ProtectionView.Scope> scopes = new ArrayList<>();
        for (EvictionDecider.Scope scope : decision.scopes()) {
            long sinceMs =
                    scope.tripped() ? clock.wallMs() - (now - scope.trippedAt()) / 1_000_000 : 0;
            scopes.add(
                    new ProtectionView.Scope(
                            scope.service().namespace(),
                            scope.service().service(),
                            scope.tripped(),
                            scope.expected(),
                            scope.missing(),
                            sinceMs,
                            scope.explanation()));
        }
        List<ProtectionView.Scope> elsewhere = List.of();
        HeartbeatExchange currentExchange = exchange;
        if (currentExchange != null) {
            currentExchange.tick(
                    decision.localCounts(),
                    scopes.stream()
                            .filter(ProtectionView.Scope::tripped)
                            .limit(MAX_REPORTED_SCOPES)
                            .toList(),
                    decision.hosts());
            elsewhere = currentExchange.suspendedElsewhere();
            decider.setSuspendedElsewhere(!elsewhere.isEmpty());
        }
        ProtectionView.Scope global = scopes.removeFirst();
        for (ProtectionView.Scope scope : elsewhere) {
            if (!scope.name().equals(global.name())) {
                scopes.add(scope);
            } else if (!global.tripped()) {
                global = scope;
            }
        }
        protection = new ProtectionView(decider.isEnabled(), global, List.copyOf(scopes));
    }
}
