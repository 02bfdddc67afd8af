package io.mainstay.head.http.router;

import io.mainstay.head.web.JsonResponses;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceInstancesView;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Writes the admin API's JSON responses, errors and registry objects. For compatibility, fields
/// may be added but never removed.
public final class AdminJson {

    private AdminJson() {}

    public static void send(HttpServerRequest request, int status, Object value) {
        JsonResponses.send(request, status, value);
    }

    public static String serialize(Object value) {
        return JsonResponses.toJson(value);
    }

    /// @param allowed the values or actions that would be accepted; empty if obvious
    public static void sendError(
            HttpServerRequest request, int status, String code, String message, String allowed) {
        send(request, status, Map.of("code", code, "message", message, "allowed", allowed));
    }

    public static Map<String, Object> namespace(RegistryView view) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("namespace", view.namespace());
        fields.put("services", view.services().size());
        fields.put(
                "instances",
                view.statusCounts().values().stream().mapToInt(Integer::intValue).sum());
        return fields;
    }

    public static Map<String, Object> service(ServiceInstancesView service) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("namespace", service.namespace());
        fields.put("service", service.service());
        fields.put("revision", service.revision());
        fields.put("instances", service.instances().size());
        fields.put(
                "up",
                service.instances().stream().filter(i -> i.status().name().equals("UP")).count());
        return fields;
    }

    public static Map<String, Object> instance(
            RegisteredInstance instance, @Nullable LeaseView lease) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("namespace", instance.key().namespace());
        fields.put("service", instance.key().service());
        fields.put("instanceId", instance.key().instanceId());
        fields.put("status", instance.status().name());
        fields.put("declared", instance.declared().name());
        fields.put("override", instance.override() == null ? "" : instance.override().name());
        fields.put("host", instance.host());
        fields.put("ip", instance.ip());
        fields.put("port", instance.port().enabled() ? instance.port().number() : 0);
        fields.put(
                "securePort", instance.securePort().enabled() ? instance.securePort().number() : 0);
        fields.put("zone", instance.zone());
        fields.put("weight", instance.weight());
        fields.put("ownWeight", instance.ownerWeight());
        fields.put("metadata", instance.metadata());
        fields.put("leaseIntervalMs", instance.lease().intervalMs());
        fields.put("leaseDurationMs", instance.lease().durationMs());
        fields.put("registeredMs", instance.registeredMs());
        fields.put("changedMs", instance.changedMs());
        fields.put("revision", instance.revision());
        if (lease != null) {
            fields.put("lastBeatAgeMs", lease.lastHeartbeatAgeMs());
            fields.put("leaseLeftMs", lease.remainingMs());
            fields.put("held", lease.suspendReason());
            fields.put("beats", lease.heartbeats());
        }
        return fields;
    }

    public static Map<String, Object> protection(ProtectionView view) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("enabled", view.enabled());
        fields.put("global", view.global());
        fields.put("services", List.copyOf(view.services()));
        return fields;
    }
}
