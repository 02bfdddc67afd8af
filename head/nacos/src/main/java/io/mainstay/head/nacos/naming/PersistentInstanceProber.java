package io.mainstay.head.nacos.naming;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.service.RegistryService;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Sets the health of persistent instances from TCP probes, for the services that this node leads.
/// An instance that may not be probed keeps its health, and is reported as a problem. Confined to
/// the thread that calls [#tick].
final class PersistentInstanceProber {

    private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int MAX_PENDING = 256;
    private static final int MAX_REPORTED = 100;

    /// A refused connection counts at once, and timeouts after this many in a row.
    private static final int MAX_TIMEOUTS = 3;

    private final Clock clock;
    private final RegistryService registry;
    private final NacosServiceCatalog catalog;
    private final InstanceProbe probe;
    private final OutboundPolicy policy;
    private final Queue<InstanceKey> due = new ArrayDeque<>();
    private long roundNanos;

    // Shared with the probes' threads.
    private final AtomicInteger pending = new AtomicInteger();
    private final Map<InstanceKey, Integer> timeouts = new ConcurrentHashMap<>();
    private final Set<ServiceName> unprobedInRound = ConcurrentHashMap.newKeySet();

    /// The services in which the last complete round could not probe an instance.
    private volatile List<String> unprobed = List.of();

    PersistentInstanceProber(
            Clock clock,
            RegistryService registry,
            NacosServiceCatalog catalog,
            InstanceProbe probe,
            OutboundPolicy policy) {
        this.policy = policy;
        this.clock = clock;
        this.registry = registry;
        this.catalog = catalog;
        this.probe = probe;
        this.roundNanos = clock.nanoTime();
    }

    void registerCheck(HealthChecks checks) {
        checks.addClusterCheck(
                "nacos-probe-not-allowed",
                "Persistent Nacos instances are not health-checked, because their addresses may not be probed",
                "Register them as a user, within the policy for outgoing calls. Otherwise add their networks to registry.probe.networks, or set the health checker of their Nacos cluster to NONE.",
                () -> probe.equals(InstanceProbe.NONE) ? List.of() : unprobed);
    }

    void tick() {
        if (due.isEmpty()
                && pending.get() == 0
                && clock.nanoTime() - roundNanos >= INTERVAL_NANOS) {
            roundNanos = clock.nanoTime();
            unprobed =
                    unprobedInRound.stream()
                            .sorted()
                            .limit(MAX_REPORTED)
                            .map(name -> HealthChecks.subject(name.namespace(), name.service()))
                            .toList();
            unprobedInRound.clear();
            timeouts.keySet().retainAll(registry.persistentInstances());
            due.addAll(registry.persistentInstances());
        }
        while (!due.isEmpty() && pending.get() < MAX_PENDING) {
            InstanceKey key = due.remove();
            if (registry.isLeader(ServiceName.of(key))) {
                registry.instance(key).ifPresent(this::probe);
            }
        }
    }

    private void probe(RegisteredInstance instance) {
        NacosInstanceAddress address = NacosInstanceMapper.addressOf(instance);
        NacosClusterSettings settings = settingsOf(instance);
        String source = instance.attributes().get(NacosInstanceMapper.SOURCE);
        if (source == null || !settings.isProbed()) {
            return;
        }
        pending.incrementAndGet();
        int port = settings.usesInstancePort() ? address.port() : settings.checkPort();
        Consumer<InstanceProbe.ProbeResult> done =
                result -> {
                    pending.decrementAndGet();
                    if (settings.equals(settingsOf(instance))) {
                        onResult(instance, result);
                    }
                };
        boolean isAuthenticated =
                instance.attributes().containsKey(NacosInstanceMapper.AUTHENTICATED);
        probe.probe(
                address.ip(),
                port,
                source,
                result -> {
                    if (result == InstanceProbe.ProbeResult.INCONCLUSIVE && isAuthenticated) {
                        probe.probeWithin(policy, address.ip(), port, done);
                    } else {
                        done.accept(result);
                    }
                });
    }

    private NacosClusterSettings settingsOf(RegisteredInstance instance) {
        return catalog.settings(
                NacosServiceName.of(instance), NacosInstanceMapper.addressOf(instance).cluster());
    }

    private void onResult(RegisteredInstance instance, InstanceProbe.ProbeResult result) {
        switch (result) {
            case ALIVE -> setHealth(instance, true);
            case REFUSED -> setHealth(instance, false);
            case UNREACHABLE -> {
                if (timeouts.merge(instance.key(), 1, Integer::sum) >= MAX_TIMEOUTS) {
                    setHealth(instance, false);
                }
            }
            case INCONCLUSIVE -> unprobedInRound.add(ServiceName.of(instance.key()));
        }
    }

    private void setHealth(RegisteredInstance instance, boolean healthy) {
        timeouts.remove(instance.key());
        if (instance.isAwaitingStatus()
                || healthy == (instance.ownerStatus() == ServiceInstanceStatus.DOWN)
                || healthy == (instance.declared() == ServiceInstanceStatus.DOWN)) {
            // The next round retries a failure.
            registry.amend(
                    instance,
                    NacosInstanceMapper.declaredStatus(instance, healthy),
                    InstanceOverrides.of(instance),
                    _ -> {});
        }
    }
}
