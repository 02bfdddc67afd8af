package io.mainstay.registry.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.RegistryTotals;
import io.mainstay.registry.push.PushEngine;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// What metrics and the overview say of the registry.
final class RegistryMetrics {

    private RegistryMetrics() {}

    static void register(RegistryService registry, MetricRegistry meters) {
        for (ServiceInstanceStatus status : ServiceInstanceStatus.values()) {
            meters.gauge(
                    Metric.of("mainstay.registry.instances", "").withLabel("status", status.name()),
                    () -> count(registry, status));
        }
        meters.counter(Metric.of("mainstay.registry.beats", ""), () -> registry.totals().heartbeats());
        meters.counter(
                Metric.of("mainstay.registry.changes", ""), () -> registry.totals().changes());
        meters.gauge(
                Metric.of("mainstay.registry.protected", "scopes whose evictions are held"),
                () -> protectedScopes(registry));
        registerPushMetrics(registry.pushEngine(), meters);
    }

    private static void registerPushMetrics(PushEngine push, MetricRegistry meters) {
        meters.gauge(
                Metric.of(
                        "mainstay.push.subscriptions",
                        "services that streaming clients subscribe to, for each client"),
                () -> push.totals().subscriptions());
        meters.gauge(
                Metric.of(
                        "mainstay.push.behind",
                        "subscriptions that have not been told what there is"),
                () -> push.totals().behind());
        meters.gauge(
                Metric.of("mainstay.push.lag", "how long the one that is behind for longest is so")
                        .withUnit("seconds"),
                () -> push.totals().lagNanos() / 1e9);
        meters.counter(Metric.of("mainstay.push.updates", ""), () -> push.totals().pushes());
        meters.counter(
                Metric.of("mainstay.push.full", "updates that said everything"),
                () -> push.totals().full());
        meters.counter(
                Metric.of(
                        "mainstay.push.merged",
                        "updates that covered more than one round of pushes"),
                () -> push.totals().merged());
        meters.counter(
                Metric.of("mainstay.push.sent", "").withUnit("bytes"), () -> push.totals().bytes());
        meters.counter(
                Metric.of("mainstay.push.waits", "how often a subscriber could not take an update"),
                () -> push.totals().waits());
    }

    private static double count(ServiceRegistry registry, ServiceInstanceStatus status) {
        double count = 0;
        for (String namespace : registry.namespaces()) {
            count += registry.view(namespace).statusCounts().getOrDefault(status, 0);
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
            var view = registry.view(namespace);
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
