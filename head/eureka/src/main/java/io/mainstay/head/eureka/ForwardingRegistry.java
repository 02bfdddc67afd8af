package io.mainstay.head.eureka;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryTotals;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.ServiceSummary;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/// A [ServiceRegistry] decorator that delegates every call. Subclasses override the calls that they
/// intercept.
abstract class ForwardingRegistry implements ServiceRegistry {

    final ServiceRegistry registry;

    ForwardingRegistry(ServiceRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void register(
            InstanceRegistration registration, ClientOrigin origin, Consumer<Result<Long>> done) {
        registry.register(registration, origin, done);
    }

    @Override
    public void registerIf(
            WriteCondition condition,
            InstanceRegistration registration,
            ClientOrigin origin,
            Consumer<Result<Long>> done) {
        registry.registerIf(condition, registration, origin, done);
    }

    @Override
    public void cancel(InstanceKey key, Consumer<Result<Long>> done) {
        registry.cancel(key, done);
    }

    @Override
    public void override(
            InstanceKey key, ServiceInstanceStatus status, Consumer<Result<Long>> done) {
        registry.override(key, status, done);
    }

    @Override
    public void clearOverride(
            InstanceKey key, ServiceInstanceStatus declared, Consumer<Result<Long>> done) {
        registry.clearOverride(key, declared, done);
    }

    @Override
    public void restoreStatus(
            InstanceKey key, ServiceInstanceStatus fallback, Consumer<Result<Long>> done) {
        registry.restoreStatus(key, fallback, done);
    }

    @Override
    public void putMetadata(
            InstanceKey key, SortedMap<String, String> entries, Consumer<Result<Long>> done) {
        registry.putMetadata(key, entries, done);
    }

    @Override
    public RenewOutcome renew(InstanceKey key, long ownerStampMs, ClientOrigin origin) {
        return registry.renew(key, ownerStampMs, origin);
    }

    @Override
    public boolean isSharded() {
        return registry.isSharded();
    }

    @Override
    public boolean isComplete() {
        return registry.isComplete();
    }

    @Override
    public boolean isKnown(ReadScope scope) {
        return registry.isKnown(scope);
    }

    @Override
    public void load(ReadScope scope, Consumer<Result<Result.Empty>> done) {
        registry.load(scope, done);
    }

    @Override
    public RegistryView directory(String namespace) {
        return registry.directory(namespace);
    }

    @Override
    public List<ServiceSummary> summaries(String namespace) {
        return registry.summaries(namespace);
    }

    @Override
    public boolean mayExist(ServiceName name) {
        return registry.mayExist(name);
    }

    @Override
    public RegistryView view(String namespace) {
        return registry.view(namespace);
    }

    @Override
    public boolean isOutdated() {
        return registry.isOutdated();
    }

    @Override
    public List<String> namespaces() {
        return registry.namespaces();
    }

    @Override
    public Optional<RegisteredInstance> instance(InstanceKey key) {
        return registry.instance(key);
    }

    @Override
    public void leases(String namespace, String service, Consumer<Map<String, LeaseView>> done) {
        registry.leases(namespace, service, done);
    }

    @Override
    public RegistryTotals totals() {
        return registry.totals();
    }

    @Override
    public ProtectionView protection() {
        return registry.protection();
    }

    @Override
    public void enableProtection(boolean enabled, Consumer<Result<Long>> done) {
        registry.enableProtection(enabled, done);
    }

    @Override
    public void overrideWeight(InstanceKey key, int weight, Consumer<Result<Long>> done) {
        registry.overrideWeight(key, weight, done);
    }

    @Override
    public void releaseProtection(String namespace, String service, Consumer<Result<Long>> done) {
        registry.releaseProtection(namespace, service, done);
    }

    @Override
    public Subscription subscribe(String namespace, Consumer<RegistryView> listener) {
        return registry.subscribe(namespace, listener);
    }
}
