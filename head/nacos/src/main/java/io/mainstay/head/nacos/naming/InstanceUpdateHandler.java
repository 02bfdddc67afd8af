package io.mainstay.head.nacos.naming;

import io.mainstay.access.api.Action;
import io.mainstay.common.Result;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.NacosAttributes;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryConflict;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.service.RegistryService;
import io.mainstay.registry.session.ChangeOutcomeCombiner;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Handles operators' changes of instances over HTTP. Except for health, they are stored as
/// overrides, so they survive when the owner registers again.
record InstanceUpdateHandler(RegistryService registry, NacosServiceCatalog catalog) {

    private static final int MAX_RETRIES = 5;

    void addTo(NacosRoutes routes) {
        for (String api : NacosNaming.HTTP_APIS) {
            routes.http(HttpMethod.PUT, api + "/instance", call -> update(call, true));
            routes.http(
                    HttpMethod.PUT,
                    api + "/instance/metadata/batch",
                    call -> updateMetadata(call, Map::putAll));
            routes.http(
                    HttpMethod.DELETE,
                    api + "/instance/metadata/batch",
                    call ->
                            updateMetadata(
                                    call,
                                    (metadata, given) ->
                                            metadata.keySet().removeAll(given.keySet())));
            routes.http(HttpMethod.PUT, api + "/health/instance", this::updateHealth);
            routes.http(HttpMethod.PUT, api + "/health", this::updateHealth);
        }
        routes.http(HttpMethod.PATCH, "/v1/ns/instance", call -> update(call, false));
        routes.http(HttpMethod.PATCH, "/v2/ns/instance", call -> update(call, false));
        routes.http(HttpMethod.PUT, "/v3/admin/ns/instance/partial", call -> update(call, false));
    }

    /// @param isComplete whether an absent parameter means its default, instead of no change
    private void update(NacosHttpCall call, boolean isComplete) {
        NacosServiceName service = NamingCalls.service(call, Action.WRITE);
        NacosInstance given = NacosInstance.parseForm(call.fields());
        catalog.whenCurrent(
                call, service, () -> update(call, service, given, isComplete, MAX_RETRIES));
    }

    /// Retries if the instance is registered, changed or removed meanwhile.
    private void update(
            NacosHttpCall call,
            NacosServiceName service,
            NacosInstance given,
            boolean isComplete,
            int retries) {
        RegisteredInstance instance =
                isComplete
                        ? catalog.find(service, given.address()).orElse(null)
                        : catalog.require(service, given.address());
        InstanceOverrides overrides =
                overridesOf(
                        instance,
                        given,
                        name -> isComplete || !call.fields().string(name).isEmpty());
        Consumer<Result<Long>> done =
                outcome ->
                        call.execute(
                                () -> {
                                    boolean isAbsent = outcome.isRejectedAs(Result.Kind.NOT_FOUND);
                                    if (isAbsent && instance == null) {
                                        throw NamingErrors.serviceOfInstanceNotFound(call, service);
                                    } else if ((isAbsent || isStale(outcome)) && retries > 0) {
                                        update(call, service, given, isComplete, retries - 1);
                                    } else if (NacosException.of(outcome)
                                            instanceof NacosException failure) {
                                        throw failure;
                                    } else {
                                        NamingCalls.ok(call);
                                    }
                                });
        if (instance == null) {
            registry.retainOverrides(
                    given.address().keyIn(service),
                    overrides,
                    NacosInstanceMapper.OVERRIDE_RETENTION_MS,
                    done);
        } else {
            registry.setOverrides(instance, overrides, done);
        }
    }

    private static InstanceOverrides overridesOf(
            @Nullable RegisteredInstance instance, NacosInstance given, Predicate<String> isSet) {
        InstanceOverrides overrides =
                instance == null ? InstanceOverrides.NONE : InstanceOverrides.of(instance);
        if (isSet.test("weight")) {
            overrides =
                    overrides.withWeight(
                            NacosAttributes.scaleWeight(given.weight()),
                            Double.toString(given.weight()));
        }
        if (isSet.test("enabled") || isSet.test("enable")) {
            overrides = overrides.withStatus(statusOverride(instance, given.enabled()));
        }
        return isSet.test("metadata") ? overrides.withMetadata(given.metadata()) : overrides;
    }

    /// Enabling needs no override unless the owner is disabled. One would keep the owner from draining.
    private static @Nullable ServiceInstanceStatus statusOverride(
            @Nullable RegisteredInstance instance, boolean enabled) {
        if (!enabled) {
            return ServiceInstanceStatus.OUT_OF_SERVICE;
        }
        return instance != null && NacosInstanceMapper.isDeclaredEnabled(instance)
                ? null
                : ServiceInstanceStatus.UP;
    }

    private void updateMetadata(
            NacosHttpCall call, BiConsumer<Map<String, String>, Map<String, String>> edit) {
        NacosServiceName service = NamingCalls.service(call, Action.WRITE);
        call.fields().required("metadata");
        Map<String, String> given = NacosInstance.parseMetadata(call.fields());
        Set<NacosInstanceAddress> addresses =
                NacosFields.parseArray(
                                call.fields()
                                        .string("instances", "[]")
                                        .getBytes(StandardCharsets.UTF_8))
                        .stream()
                        .map(NacosInstanceAddress::parseOptional)
                        .collect(Collectors.toSet());
        Function<RegisteredInstance, InstanceOverrides> change =
                instance -> {
                    InstanceOverrides overrides = InstanceOverrides.of(instance);
                    TreeMap<String, String> metadata = new TreeMap<>(overrides.metadata());
                    edit.accept(metadata, given);
                    return overrides.withMetadata(metadata);
                };
        catalog.whenCurrent(
                call,
                service,
                () -> {
                    List<RegisteredInstance> selected =
                            catalog.instances(service)
                                    .filter(
                                            instance ->
                                                    addresses.isEmpty()
                                                            || addresses.contains(
                                                                    NacosInstanceMapper.addressOf(
                                                                            instance)))
                                    .toList();
                    ChangeOutcomeCombiner.forEach(
                            selected,
                            (instance, done) -> amend(instance, change, MAX_RETRIES, done),
                            NamingCalls.afterChange(call, () -> respondUpdated(call, selected)));
                });
    }

    private static void respondUpdated(NacosHttpCall call, List<RegisteredInstance> instances) {
        NamingCalls.respond(
                call,
                json -> {
                    json.writeArrayPropertyStart("updated");
                    for (RegisteredInstance instance : instances) {
                        NacosInstanceAddress address = NacosInstanceMapper.addressOf(instance);
                        json.writeString(
                                "%s:%d:unknown:%s:%s"
                                        .formatted(
                                                address.ip(),
                                                address.port(),
                                                address.cluster(),
                                                instance.lease().isPersistent()
                                                        ? "persist"
                                                        : "ephemeral"));
                    }
                    json.writeEndArray();
                });
    }

    private void updateHealth(NacosHttpCall call) {
        NacosServiceName service = NamingCalls.service(call, Action.WRITE);
        NacosInstanceAddress address = NacosInstanceAddress.parse(call.fields());
        String field =
                call.fields().has("valid") && !call.fields().has("healthy") ? "valid" : "healthy";
        call.fields().required(field);
        boolean healthy = call.fields().bool(field, true);
        catalog.whenCurrent(
                call,
                service,
                () -> {
                    RegisteredInstance instance = catalog.require(service, address);
                    if (catalog.settings(service, address.cluster()).isProbed()) {
                        throw NacosException.invalid(
                                "health check is still working, service: %s, cluster: %s"
                                        .formatted(service.grouped(), address.cluster()));
                    }
                    if (!instance.lease().isPersistent()) {
                        throw NacosException.invalid(
                                "Health can be set only for a persistent instance.");
                    }
                    registry.amend(
                            instance,
                            NacosInstanceMapper.declaredStatus(instance, healthy),
                            InstanceOverrides.of(instance),
                            NamingCalls.thenOk(call));
                });
    }

    private static boolean isStale(Result<Long> outcome) {
        return outcome instanceof Result.Rejected<Long> rejected
                && rejected.reason() == RegistryConflict.STALE;
    }

    /// Retries after a concurrent change of the instance.
    private void amend(
            RegisteredInstance instance,
            Function<RegisteredInstance, InstanceOverrides> change,
            int retries,
            Consumer<Result<Long>> done) {
        registry.setOverrides(
                instance,
                change.apply(instance),
                outcome -> {
                    registry.instance(instance.key())
                            .filter(_ -> isStale(outcome) && retries > 0)
                            .ifPresentOrElse(
                                    changed -> amend(changed, change, retries - 1, done),
                                    () -> done.accept(outcome));
                });
    }
}
