package io.mainstay.registry.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.RegistryTotals;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.push.PushEngine;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Provides the registry's metrics and its section of the node overview.
final class RegistryMetrics {

    private RegistryMetrics() {}

    static void register(RegistryService registry, MetricRegistry meters) {
        for (ServiceInstanceStatus status : ServiceInstanceStatus.values()) {
            meters.gauge(
                    Metric.of("mainstay.registry.instances", "Registered instances by status")
                            .withLabel("status", status.name()),
                    () -> count(registry, status));
        }
        meters.counter(
                Metric.of("mainstay.registry.beats", "Heartbeats that renewed a lease"),
                () -> registry.totals().heartbeats());
        meters.counter(
                Metric.of("mainstay.registry.changes", "Instances added, changed or removed"),
                () -> registry.totals().changes());
        meters.gauge(
                Metric.of(
                        "mainstay.registry.protected",
                        "Protection scopes (services or the whole registry) with suspended evictions"),
                () -> protectedScopes(registry));
        meters.counter(
                Metric.of(
                        "mainstay.registry.beats.forwarded",
                        "Heartbeats that other nodes forwarded to this leader"),
                registry::forwardedHeartbeats);
        meters.gauge(
                Metric.of("mainstay.registry.held", "Instances in this node's replicas and cache"),
                registry::heldInstances);
        meters.gauge(
                Metric.of("mainstay.registry.shards", "Registry shards that have slots"),
                () -> Set.copyOf(registry.shards().map().owners().values()).size());
        meters.gauge(
                Metric.of(
                        "mainstay.registry.slots.moving",
                        "Registry slots that have yet to move until the shards are even"),
                () ->
                        registry.isSharded()
                                ? registry.shards()
                                        .map()
                                        .slotsToMove(
                                                registry.shards().groups().stream()
                                                        .map(DataGroup::id)
                                                        .toList())
                                : 0);
        registerPushMetrics(registry.pushEngine(), meters);
    }

    private static void registerPushMetrics(PushEngine push, MetricRegistry meters) {
        meters.gauge(
                Metric.of(
                        "mainstay.push.subscriptions",
                        "Service subscriptions of streaming clients"),
                () -> push.totals().subscriptions());
        meters.gauge(
                Metric.of(
                        "mainstay.push.behind",
                        "Subscriptions that have not been sent the current revision"),
                () -> push.totals().behind());
        meters.gauge(
                Metric.of("mainstay.push.lag", "Lag of the slowest subscriber").withUnit("seconds"),
                () -> push.totals().lagNanos() / 1e9);
        meters.counter(
                Metric.of("mainstay.push.updates", "Updates sent to subscribers"),
                () -> push.totals().pushes());
        meters.counter(
                Metric.of("mainstay.push.full", "Full updates sent"), () -> push.totals().full());
        meters.counter(
                Metric.of("mainstay.push.merged", "Updates that merged more than one push round"),
                () -> push.totals().merged());
        meters.counter(
                Metric.of("mainstay.push.sent", "Size of the updates sent to subscribers")
                        .withUnit("bytes"),
                () -> push.totals().bytes());
        meters.counter(
                Metric.of(
                        "mainstay.push.waits",
                        "Pushes deferred because the subscriber was not ready"),
                () -> push.totals().waits());
    }

    private static double count(ServiceRegistry registry, ServiceInstanceStatus status) {
        double count = 0;
        for (String namespace : registry.namespaces()) {
            count += registry.directory(namespace).statusCounts().getOrDefault(status, 0);
        }
        return count;
    }

    private static double protectedScopes(ServiceRegistry registry) {
        var view = registry.protection();
        return view.services().size() + (view.global().tripped() ? 1 : 0);
    }

    private static Map<String, Object> protection(ProtectionView view) {
        long services = view.services().stream().filter(ProtectionView.Scope::tripped).count();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(
                "state",
                !view.enabled()
                        ? "off"
                        : view.global().tripped()
                                ? "holds all evictions"
                                : services > 0 ? "holds evictions" : "watching");
        fields.put("services", services);
        fields.put("silent", view.global().missing());
        fields.put("expected", view.global().expected());
        return fields;
    }

    static Map<String, Object> overview(ServiceRegistry registry) {
        int services = 0;
        int instances = 0;
        Map<ServiceInstanceStatus, Integer> statuses = new TreeMap<>();
        for (String namespace : registry.namespaces()) {
            var view = registry.directory(namespace);
            services += view.services().size();
            for (var status : view.statusCounts().entrySet()) {
                instances += status.getValue();
                statuses.merge(status.getKey(), status.getValue(), Integer::sum);
            }
        }
        RegistryTotals totals = registry.totals();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("services", services);
        fields.put("instances", instances);
        fields.put("statuses", statuses);
        fields.put("beats", totals.heartbeats());
        fields.put("changes", totals.changes());
        fields.put("protection", protection(registry.protection()));
        return fields;
    }
}
