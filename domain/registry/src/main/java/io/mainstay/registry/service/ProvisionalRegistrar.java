package io.mainstay.registry.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryCommand.Register;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.view.ProvisionalInstanceOverlay;
import io.mainstay.registry.view.RegistryViews;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/// Handles registrations while this node is isolated from the leader of their raft group. It
/// accepts and serves them locally, and proposes them once there is a leader again. It does the
/// same for an instance that kept sending heartbeats to this node while the other nodes evicted it.
///
/// Streaming clients are excluded: they fail over to another node by themselves, and are only sent
/// what is in the raft log.
final class ProvisionalRegistrar {

    private static final Logger LOG = LoggerFactory.getLogger(ProvisionalRegistrar.class);
    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    /// A heartbeat this soon after an instance's removal may already have been in flight.
    private static final long IN_FLIGHT_MARGIN_MS = 1_000;

    private final Clock clock;
    private final RegistryGroups groups;
    private final IsolationDetector isolation;
    private final LeaseTable table;
    private final RegistryViews views;
    private final Function<ServiceName, ServiceInstancesView> visibleView;
    private final IntFunction<RegistryMachine> machines;
    private final BiConsumer<Register, Consumer<Result<Long>>> submit;
    private final ProvisionalInstanceOverlay overlay;
    private final LeaseRouting routing;
    private final Set<InstanceKey> pending = ConcurrentHashMap.newKeySet();
    private long lastCheckAt;

    /// @param submit proposes a registration to the raft log
    ProvisionalRegistrar(
            Clock clock,
            RegistryGroups groups,
            IsolationDetector isolation,
            LeaseTable table,
            LocalRegistryState local,
            LeaseRouting routing,
            IntFunction<RegistryMachine> machines,
            BiConsumer<Register, Consumer<Result<Long>>> submit) {
        this.clock = clock;
        this.groups = groups;
        this.isolation = isolation;
        this.table = table;
        this.views = local.views();
        this.visibleView = local::visibleView;
        this.overlay = local.overlay();
        this.routing = routing;
        this.machines = machines;
        this.submit = submit;
        this.lastCheckAt = clock.nanoTime();
    }

    boolean isStillRenewing(AppliedChanges.Entry deletion) {
        InstanceKey key = deletion.instance().key();
        long now = clock.nanoTime();
        if (!isolation.isRecovering(routing.unitOf(ServiceName.of(key)), now)
                || !isolation.allowsProvisional(key.namespace())) {
            return false;
        }
        LeaseSlot slot = table.find(key);
        if (slot == null || slot.isEvicting() || !slot.origin().holder().session().isEmpty()) {
            return false;
        }
        long ageMs = slot.ageMs(now);
        return ageMs < deletion.instance().lease().durationMs()
                && groups.homeOf(ServiceName.of(key)).timeMs() - ageMs
                        > deletion.atMs() + IN_FLIGHT_MARGIN_MS;
    }

    /// Handles a registration if the node is isolated, and calls `done`. Returns false if the
    /// caller must propose it as usual.
    boolean register(
            InstanceRegistration registration, ClientOrigin origin, Consumer<Result<Long>> done) {
        InstanceKey key = registration.key();
        if (!origin.holder().session().isEmpty() || registration.lease().isPersistent()) {
            return false;
        }
        switch (isolation.decide(routing.unitOf(ServiceName.of(key)), key, clock.nanoTime())) {
            case PROPOSE -> {
                return false;
            }
            case REDIRECT ->
                    done.accept(
                            unavailable(
                                    "This node is isolated from the cluster; try another node. A retry on this node is accepted provisionally."));
            case ACCEPT_PROVISIONALLY ->
                    accept(groups.homeOf(ServiceName.of(key)), registration, done);
        }
        return true;
    }

    private static Result.Rejected<Long> unavailable(String reason) {
        return new Result.Rejected<>(Result.Kind.UNAVAILABLE, reason);
    }

    private void accept(
            RaftGroup group, InstanceRegistration registration, Consumer<Result<Long>> done) {
        InstanceKey key = registration.key();
        group.execute(
                () -> {
                    RegisteredInstance before = views.instance(key).orElse(null);
                    long timeMs = group.timeMs();
                    overlay.put(
                            machines.apply(group.id())
                                    .registered(before, registration, overlay.nextOffset(), timeMs),
                            timeMs);
                    LOG.info("Registered {} provisionally: its raft group has no leader", key);
                    done.accept(
                            new Result.Applied<>(
                                    visibleView.apply(ServiceName.of(key)).revision()));
                },
                () ->
                        done.accept(
                                unavailable(
                                        "This node cannot accept registrations at the moment.")));
    }

    /// Removes a provisional instance. Returns true, and calls `done`, if the instance existed only
    /// on this node.
    ///
    /// @param isKnown whether this node would have a committed version
    boolean cancel(InstanceKey key, boolean isKnown, Consumer<Result<Long>> done) {
        ServiceName name = ServiceName.of(key);
        if (!overlay.contains(key) || pending.contains(key)) {
            return false;
        }
        ServiceInstancesView committed = overlay.committedView(name);
        if (!isKnown
                || committed == null
                || committed.instances().stream()
                        .anyMatch(instance -> instance.key().equals(key))) {
            remove(key, () -> {});
            return false;
        }
        remove(key, () -> done.accept(new Result.Applied<>(committed.revision())));
        return true;
    }

    private void remove(InstanceKey key, Runnable callback) {
        RaftGroup group = groups.homeOf(ServiceName.of(key));
        group.execute(
                () -> {
                    overlay.remove(key, group.timeMs());
                    callback.run();
                },
                callback);
    }

    /// Must be called frequently, from one thread.
    void tick() {
        long now = clock.nanoTime();
        if (now - lastCheckAt < CHECK_INTERVAL_NANOS) {
            return;
        }
        lastCheckAt = now;
        Map<Integer, Integer> leaders = routing.reachableLeaders();
        isolation.update(leaders, now);
        for (RegisteredInstance instance : overlay.all()) {
            if (!isAlive(instance, now)) {
                remove(instance.key(), () -> {});
            } else if (leaders.getOrDefault(routing.unitOf(ServiceName.of(instance.key())), -1)
                    >= 0) {
                propose(instance);
            }
        }
    }

    /// No leader tracks provisional leases, so they expire here, after twice their duration.
    private boolean isAlive(RegisteredInstance instance, long now) {
        LeaseSlot slot = table.find(instance.key());
        return slot != null && slot.ageMs(now) < 2L * instance.lease().durationMs();
    }

    private void propose(RegisteredInstance instance) {
        InstanceKey key = instance.key();
        if (!pending.add(key)) {
            return;
        }
        submit.accept(
                new Register(InstanceRegistration.of(instance)),
                outcome -> {
                    pending.remove(key);
                    if (outcome.isRetriable()) {
                        return;
                    }
                    if (outcome instanceof Result.Rejected<Long> rejected) {
                        LOG.warn(
                                "Provisional registration of {} was rejected by the cluster and is removed: {}",
                                key,
                                rejected.message());
                    } else {
                        LOG.info(
                                "Provisional registration of {} was handed over to the cluster",
                                key);
                    }
                    remove(key, () -> {});
                });
    }
}
