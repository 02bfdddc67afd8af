package io.mainstay.head.nacos.naming;

import io.mainstay.access.api.Action;
import io.mainstay.common.Result;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.registry.api.InstanceOverrides;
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
        }
        routes.http(HttpMethod.PATCH, "/v1/ns/instance", call -> update(call, false));
        routes.http(HttpMethod.PATCH, "/v2/ns/instance", call -> update(call, false));
        routes.http(HttpMethod.PUT, "/v3/admin/ns/instance/partial", call -> update(call, false));
    }

    /// @param isComplete whether an absent parameter means its default, instead of no change
    private void update(NacosHttpCall call, boolean isComplete) {
        NacosServiceName service = NamingCalls.service(call, Action.WRITE);
        NacosInstance given = NacosInstance.parseForm(call.fields());
        Predicate<String> isSet = name -> isComplete || !call.fields().string(name).isEmpty();
        Function<RegisteredInstance, InstanceOverrides> change =
                instance -> {
                    InstanceOverrides overrides = InstanceOverrides.of(instance);
                    if (isSet.test("weight")) {
                        overrides =
                                overrides.withWeight(
                                        NacosInstanceMapper.scaleWeight(given.weight()),
                                        Double.toString(given.weight()));
                    }
                    if (isSet.test("enabled") || isSet.test("enable")) {
                        overrides = overrides.withStatus(statusOverride(instance, given.enabled()));
                    }
                    return isSet.test("metadata")
                            ? overrides.withMetadata(given.metadata())
                            : overrides;
                };
        catalog.whenCurrent(
                call,
                service,
                () ->
                        amend(
                                require(service, given.address()),
                                change,
                                MAX_RETRIES,
                                NamingCalls.thenOk(call)));
    }

    /// Enabling needs no override unless the owner is disabled. One would keep the owner from draining.
    private static @Nullable ServiceInstanceStatus statusOverride(
            RegisteredInstance instance, boolean enabled) {
        if (!enabled) {
            return ServiceInstanceStatus.OUT_OF_SERVICE;
        }
        return NacosInstanceMapper.isDeclaredEnabled(instance) ? null : ServiceInstanceStatus.UP;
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
                        .map(NacosInstanceAddress::parse)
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
        call.fields().required("healthy");
        boolean healthy = call.fields().bool("healthy", true);
        catalog.whenCurrent(
                call,
                service,
                () -> {
                    RegisteredInstance instance = require(service, address);
                    if (!instance.lease().isPersistent()
                            || catalog.settings(service, address.cluster()).isProbed()) {
                        throw NacosException.invalid(
                                "Health can be set only for a persistent instance whose cluster has the health checker NONE.");
                    }
                    registry.amend(
                            instance,
                            NacosInstanceMapper.declaredStatus(instance, healthy),
                            InstanceOverrides.of(instance),
                            NamingCalls.thenOk(call));
                });
    }

    private RegisteredInstance require(NacosServiceName service, NacosInstanceAddress address) {
        return catalog.find(service, address)
                .orElseThrow(
                        () ->
                                NacosException.invalid("There is no such instance.")
                                        .withCode(NamingErrors.INSTANCE));
    }

    /// Retries after a concurrent change of the instance.
    private void amend(
            RegisteredInstance instance,
            Function<RegisteredInstance, InstanceOverrides> change,
            int retries,
            Consumer<Result<Long>> done) {
        registry.amend(
                instance,
                instance.declared(),
                change.apply(instance),
                outcome -> {
                    boolean isStale =
                            outcome instanceof Result.Rejected<Long> rejected
                                    && rejected.reason() == RegistryConflict.STALE;
                    registry.instance(instance.key())
                            .filter(_ -> isStale && retries > 0)
                            .ifPresentOrElse(
                                    changed -> amend(changed, change, retries - 1, done),
                                    () -> done.accept(outcome));
                });
    }
}
