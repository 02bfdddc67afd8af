package io.mainstay.head.nacos.bridge;

import io.mainstay.common.Result;
import io.mainstay.head.nacos.naming.NacosInstance;
import io.mainstay.head.nacos.naming.NacosInstanceMapper;
import io.mainstay.head.nacos.naming.NacosServiceCatalog;
import io.mainstay.head.nacos.naming.NacosServiceName;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryConflict;
import io.mainstay.registry.service.RegistryService;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Makes each side of the bridge mirror the other's instances of one service. Keeps no state: a
/// mirror is recognized here by its holder, and in Nacos by a metadata entry, and is never mirrored back.
///
/// @param clusterId the value of that entry
record BridgedServiceReconciler(
        RegistryService registry,
        NacosServiceCatalog catalog,
        NacosPeerClient peer,
        String clusterId) {

    private static final String MARKER = "mainstay.bridge";

    /// The lease of mirrors on both sides. It outlasts a failover of the bridge.
    static final LeaseTerms LEASE = new LeaseTerms(10_000, 60_000);

    static boolean isImported(RegisteredInstance instance) {
        return instance.holder().equals(NacosInstanceMapper.BRIDGE_HOLDER);
    }

    /// @param mayRemove whether Nacos's list can be trusted to be complete
    /// @param inherited mirrors to keep; those that Nacos lists are removed from this set
    /// @param isRenewing whether to send heartbeats to Nacos
    /// @param problems receives the reason for each skipped instance or rejected change, on any thread
    void reconcile(
            NacosServiceName service,
            boolean mayRemove,
            Set<InstanceKey> inherited,
            boolean isRenewing,
            Consumer<String> problems)
            throws IOException, InterruptedException {
        List<NacosInstance> remote = peer.instances(service, problems);
        List<RegisteredInstance> local = catalog.instances(service).toList();
        // A Seata client must not mix our coordinators with those that are registered in Nacos.
        boolean isShared =
                local.stream()
                        .noneMatch(
                                instance ->
                                        instance.holder().equals(NacosInstanceMapper.NODE_HOLDER));
        List<NacosInstance> ours =
                local.stream()
                        .filter(instance -> isShared && !isImported(instance))
                        .map(NacosInstanceMapper::toNacos)
                        .toList();
        List<NacosInstance> theirs =
                remote.stream()
                        .filter(instance -> isShared && !instance.metadata().containsKey(MARKER))
                        .toList();
        Set<InstanceKey> imported = importInstances(service, without(theirs, ours), problems);
        imported.forEach(inherited::remove);
        for (RegisteredInstance instance : local) {
            if (isImported(instance)
                    && !imported.contains(instance.key())
                    && ((mayRemove && !inherited.contains(instance.key())) || !isShared)) {
                registry.cancelIfCurrent(instance, reportRejection(problems));
            }
        }
        exportInstances(
                service,
                without(ours, theirs.stream().filter(NacosInstance::healthy).toList()),
                remote,
                isRenewing);
    }

    private static Consumer<Result<Long>> reportRejection(Consumer<String> problems) {
        return outcome -> {
            if (outcome instanceof Result.Rejected<Long> rejected
                    && rejected.kind() != Result.Kind.NOT_FOUND
                    && rejected.reason() != RegistryConflict.STALE) {
                problems.accept(rejected.message());
            }
        };
    }

    private static List<NacosInstance> without(
            List<NacosInstance> instances, List<NacosInstance> others) {
        Set<String> taken =
                others.stream().map(BridgedServiceReconciler::endpoint).collect(Collectors.toSet());
        return instances.stream().filter(instance -> !taken.contains(endpoint(instance))).toList();
    }

    /// Over HTTP, Nacos keeps one instance per address and service, whatever its cluster.
    private static String endpoint(NacosInstance instance) {
        return instance.address().ip() + ":" + instance.address().port();
    }

    private Set<InstanceKey> importInstances(
            NacosServiceName service, List<NacosInstance> instances, Consumer<String> problems) {
        Set<InstanceKey> keys = new HashSet<>();
        for (NacosInstance instance : instances) {
            InstanceRegistration mirror;
            try {
                mirror =
                        NacosInstanceMapper.toRegistration(
                                service,
                                instance,
                                NacosInstanceMapper.BRIDGE_HOLDER,
                                LEASE,
                                NacosInstanceMapper.Source.NONE);
            } catch (NacosException invalid) {
                problems.accept("skipped " + endpoint(instance) + ": " + invalid.getMessage());
                continue;
            }
            if (keys.add(mirror.key())
                    && registry.instance(mirror.key())
                            .filter(existing -> !isImported(existing) || mirror.matches(existing))
                            .isEmpty()) {
                registry.register(mirror, reportRejection(problems));
            }
        }
        return keys;
    }

    /// Exports only usable instances, because a heartbeat makes a mirror healthy.
    private void exportInstances(
            NacosServiceName service,
            List<NacosInstance> instances,
            List<NacosInstance> remote,
            boolean isRenewing)
            throws IOException, InterruptedException {
        Map<String, NacosInstance> obsolete = new HashMap<>();
        remote.stream()
                .filter(instance -> clusterId.equals(instance.metadata().get(MARKER)))
                .forEach(instance -> obsolete.put(endpoint(instance), instance));
        Set<String> exported = new HashSet<>();
        NacosPeerClient.RejectedException rejected = null;
        for (NacosInstance instance : instances) {
            if (instance.healthy() && instance.enabled() && exported.add(endpoint(instance))) {
                try {
                    export(service, instance, obsolete.remove(endpoint(instance)), isRenewing);
                } catch (NacosPeerClient.RejectedException failure) {
                    // The other instances still need their heartbeats.
                    rejected = failure;
                }
            }
        }
        for (NacosInstance mirror : obsolete.values()) {
            peer.deregister(service, mirror.address());
        }
        if (rejected != null) {
            throw rejected;
        }
    }

    private void export(
            NacosServiceName service,
            NacosInstance instance,
            @Nullable NacosInstance existing,
            boolean isRenewing)
            throws IOException, InterruptedException {
        TreeMap<String, String> metadata = new TreeMap<>(instance.metadata());
        metadata.put(MARKER, clusterId);
        metadata.remove(NacosInstance.HEARTBEAT_INTERVAL);
        metadata.put(NacosInstance.HEARTBEAT_TIMEOUT, Integer.toString(LEASE.durationMs()));
        metadata.put(NacosInstance.DELETE_TIMEOUT, Integer.toString(LEASE.durationMs()));
        NacosInstance mirror =
                new NacosInstance(
                        instance.address(),
                        existing == null ? "" : existing.id(),
                        instance.weight(),
                        true,
                        true,
                        true,
                        metadata);
        if (!mirror.equals(existing)) {
            peer.register(service, mirror);
        } else if (isRenewing) {
            peer.renew(service, mirror.address());
        }
    }
}
