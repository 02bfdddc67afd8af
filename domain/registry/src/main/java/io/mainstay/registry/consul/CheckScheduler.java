package io.mainstay.registry.consul;

import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ConsulAttributes;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulHealth;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceName;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Runs the checks of the services that this node leads, and writes their results. Thread-safe.
///
/// Timers are soft state. They restart at a new leader, and do not advance while this node is
/// stalled, so neither a failover nor a pause expires a live TTL.
final class CheckScheduler {
    static final Duration TICK = Duration.ofMillis(250);
    private static final long MAX_STEP_NANOS = 2 * TICK.toNanos();
    private static final int TICKS_PER_SCAN = 4;

    private static final int MAX_WRITES_PER_TICK = 512;
    private static final Logger LOG = LoggerFactory.getLogger(CheckScheduler.class);

    private static final RpcMethod<CheckRenewal, CheckRenewal.Response> RENEW =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_CHECK_RENEWAL,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(CheckRenewal.class),
                    FieldCodec.of(CheckRenewal.Response.class));

    private final CatalogBackend backend;
    private final CatalogStore store;
    private final Clock clock;
    private final PeerRpc rpc;
    private volatile CheckProber prober = (_, _) -> {};

    // Guarded by this. Writes and probes start outside of the lock.
    private final Map<InstanceKey, InstanceChecks> tracked = new LinkedHashMap<>();
    private final Queue<InstanceChecks.CheckState> dueProbes = new ArrayDeque<>();
    private int pendingProbes;
    private long lastTickNanos;
    private long runningNanos;

    /// Confined to the ticker.
    private long ticks;

    CheckScheduler(CatalogBackend backend, CatalogStore store, Clock clock, PeerRpc rpc) {
        this.backend = backend;
        this.store = store;
        this.clock = clock;
        this.rpc = rpc;
        this.lastTickNanos = clock.nanoTime();
        rpc.serve(RENEW, (_, renewal, done) -> done.accept(renewHere(renewal)));
    }

    void probeWith(CheckProber newProber) {
        prober = newProber;
    }

    /// Completes with [CheckRenewal.Response#isContended].
    CompletableFuture<Boolean> renew(CheckRenewal renewal) {
        CheckRenewal.Response local = renewHere(renewal);
        if (local.isLeader()) {
            return CompletableFuture.completedFuture(local.isContended());
        }
        CompletableFuture<Optional<CheckRenewal.Response>> response = new CompletableFuture<>();
        rpc.call(
                backend.leaderOf(ServiceName.of(renewal.key())),
                RENEW,
                renewal,
                response::complete);
        return response.thenApply(
                received ->
                        received.filter(CheckRenewal.Response::isLeader)
                                .orElseThrow(
                                        () ->
                                                new CatalogException(
                                                        Result.Kind.UNAVAILABLE,
                                                        "No cluster leader"))
                                .isContended());
    }

    private synchronized CheckRenewal.Response renewHere(CheckRenewal renewal) {
        InstanceChecks checks = tracked.get(renewal.key());
        return new CheckRenewal.Response(
                backend.isLeader(ServiceName.of(renewal.key())),
                checks != null && checks.renew(renewal, nowMs()));
    }

    private long nowMs() {
        return (runningNanos + Math.min(clock.nanoTime() - lastTickNanos, MAX_STEP_NANOS))
                / 1_000_000;
    }

    void tick() {
        boolean isScan = ticks++ % TICKS_PER_SCAN == 0;
        List<Runnable> writes = new ArrayList<>();
        synchronized (this) {
            long nanos = clock.nanoTime();
            runningNanos += Math.min(nanos - lastTickNanos, MAX_STEP_NANOS);
            lastTickNanos = nanos;
            long nowMs = nowMs();
            if (isScan) {
                scan(nowMs);
            }
            for (InstanceChecks checks : tracked.values()) {
                checks.takeDueProbes(nowMs, dueProbes::add);
                if (!checks.isWriting && writes.size() < MAX_WRITES_PER_TICK) {
                    planWrite(checks, nowMs, writes);
                }
            }
        }
        writes.forEach(Runnable::run);
        startProbes();
        if (isScan) {
            repairNodeCopies();
        }
    }

    private void scan(long nowMs) {
        Set<InstanceKey> led = new HashSet<>();
        for (InstanceKey key : backend.persistentInstances()) {
            RegisteredInstance stored = backend.registry().instance(key).orElse(null);
            if (stored != null
                    && ConsulAttributes.isConsul(stored)
                    && backend.isLeader(ServiceName.of(key))) {
                led.add(key);
                tracked.computeIfAbsent(key, _ -> new InstanceChecks(stored, nowMs))
                        .refresh(stored, nowMs);
            }
        }
        tracked.keySet().retainAll(led);
    }

    private void planWrite(InstanceChecks checks, long nowMs, List<Runnable> writes) {
        CatalogEntry entry = checks.entry();
        ConsulInstance instance = entry.instance();
        List<ConsulCheck> changed = checks.changedChecks(nowMs);
        boolean isDead = checks.isDead(nowMs);
        if (isDead || !changed.isEmpty() || entry.stored().isAwaitingStatus()) {
            InstanceRegistration next =
                    isDead
                            ? null
                            : ConsulAttributes.toRegistration(
                                    entry.key(), instance.withChecks(changed), entry.stored());
            checks.onProposed();
            writes.add(
                    () ->
                            backend.replace(
                                    entry.stored(),
                                    next,
                                    true,
                                    result -> onWritten(checks, isDead, result)));
        }
    }

    private synchronized void onWritten(
            InstanceChecks checks, boolean isRemoval, Result<Long> result) {
        InstanceKey key = checks.entry().key();
        checks.isWriting = false;
        checks.omitsOutput |=
                result.isRejectedAs(Result.Kind.LIMIT) || result.isRejectedAs(Result.Kind.INVALID);
        backend.registry()
                .instance(key)
                .ifPresentOrElse(
                        stored -> checks.refresh(stored, nowMs()),
                        () -> tracked.remove(key, checks));
        if (isRemoval && result.isApplied()) {
            LOG.info(
                    "Deregistered {}: a check was critical for longer than its DeregisterCriticalServiceAfter",
                    key);
        }
    }

    /// Copies the results of node checks to the node's services, and completes a copy that a crash interrupted.
    private void repairNodeCopies() {
        List<InstanceChecks> all;
        synchronized (this) {
            all = List.copyOf(tracked.values());
        }
        Map<String, Boolean> isKnown = new HashMap<>();
        all.stream()
                .filter(
                        checks ->
                                isKnown.computeIfAbsent(
                                        checks.entry().key().namespace(),
                                        namespace ->
                                                backend.registry().isKnown(nodesOf(namespace))))
                .filter(this::hasStaleNodeCopy)
                .limit(MAX_WRITES_PER_TICK)
                .forEach(checks -> repairNodeCopy(checks.entry().key()));
    }

    private static ReadScope nodesOf(String namespace) {
        return ReadScope.ofService(namespace, ConsulInstance.NODES_SERVICE);
    }

    private boolean hasStaleNodeCopy(InstanceChecks checks) {
        CatalogEntry entry = checks.entry();
        ConsulInstance instance = entry.instance();
        String namespace = entry.key().namespace();
        long nodeRevision =
                backend.registry()
                        .instance(CatalogStore.nodeKey(namespace, instance.node().name()))
                        .map(RegisteredInstance::revision)
                        .orElse(0L);
        List<Long> revisions = List.of(entry.stored().revision(), nodeRevision);
        if (instance.isNodeRecord() || revisions.equals(checks.comparedRevisions)) {
            return false;
        }
        boolean isStale = !store.withNodeRecord(namespace, instance).equals(instance);
        checks.comparedRevisions = isStale ? List.of() : revisions;
        return isStale;
    }

    /// The next scan retries a failure.
    private void repairNodeCopy(InstanceKey key) {
        var _ =
                store.awaitCurrent(nodesOf(key.namespace()), Duration.ZERO)
                        .thenCompose(_ -> store.copyNodeRecord(key));
    }

    private void startProbes() {
        while (nextProbe() instanceof Runnable probe) {
            probe.run();
        }
    }

    private synchronized @Nullable Runnable nextProbe() {
        if (dueProbes.isEmpty() || pendingProbes >= CheckProber.MAX_PENDING) {
            return null;
        }
        pendingProbes++;
        InstanceChecks.CheckState state = dueProbes.remove();
        ConsulCheck check = state.check();
        return () -> prober.probe(check, (status, output) -> onProbed(state, status, output));
    }

    private synchronized void onProbed(
            InstanceChecks.CheckState state, ConsulHealth status, String output) {
        pendingProbes--;
        state.onProbed(status, output, nowMs());
    }
}
