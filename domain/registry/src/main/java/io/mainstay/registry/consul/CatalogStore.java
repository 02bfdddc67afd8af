package io.mainstay.registry.consul;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.ConsulAttributes;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.ConsulService;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.consul.NamespaceIndex.Field;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Reads Consul instances, and changes them by compare-and-set. Thread-safe.
final class CatalogStore {
    static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);
    private static final int MAX_ATTEMPTS = 64;
    private static final int MAX_CONCURRENT_WRITES = 128;

    /// Computes the next state of an instance; null stands for an absent one. May run several times.
    interface Edit {
        @Nullable ConsulInstance apply(@Nullable ConsulInstance current);
    }

    private final CatalogBackend backend;
    private final Map<String, NamespaceIndex> indexes = new ConcurrentHashMap<>();

    CatalogStore(CatalogBackend backend) {
        this.backend = backend;
    }

    static InstanceKey nodeKey(String namespace, String node) {
        return new InstanceKey(
                namespace, ConsulInstance.NODES_SERVICE, node.toLowerCase(Locale.ROOT));
    }

    static InstanceKey serviceKey(String namespace, ConsulService service, String host) {
        return new InstanceKey(
                namespace, ConsulInstance.registryName(service.name()), service.id() + "@" + host);
    }

    NamespaceIndex index(String namespace) {
        // A client can name any namespace.
        return backend.registry().view(namespace).services().isEmpty()
                        && !indexes.containsKey(namespace)
                ? new NamespaceIndex(backend, namespace)
                : indexes.computeIfAbsent(namespace, _ -> new NamespaceIndex(backend, namespace));
    }

    void dropIdleIndexes() {
        indexes.values().removeIf(NamespaceIndex::takeIdle);
    }

    Optional<CatalogEntry> find(InstanceKey key) {
        return backend.registry().instance(key).map(CatalogEntry::declared);
    }

    Stream<CatalogEntry> servicesOn(String namespace, String node) {
        return index(namespace).stream(Field.NODE, node.toLowerCase(Locale.ROOT), _ -> true);
    }

    CompletableFuture<Boolean> awaitCurrent(ReadScope scope, Duration maxAge) {
        CompletableFuture<Result<Result.Empty>> current = new CompletableFuture<>();
        backend.awaitCurrent(scope, maxAge, current::complete);
        return current.thenApply(CatalogException::unwrap).thenApply(_ -> true);
    }

    /// Runs an action once this node has every acknowledged change of a namespace.
    <T> CompletableFuture<T> whenCurrent(String namespace, Supplier<CompletableFuture<T>> action) {
        return awaitCurrent(ReadScope.ofNamespace(namespace), Duration.ZERO)
                .thenCompose(_ -> action.get());
    }

    /// Changes an instance, after a read barrier of the caller. A change of a node record is copied to the node's services.
    ///
    /// @param isForced whether to write an unchanged instance too, which voids the writes in flight
    CompletableFuture<Boolean> edit(InstanceKey key, boolean isForced, Edit edit) {
        CompletableFuture<Boolean> written = attempt(key, isForced, edit, 1);
        return key.service().equals(ConsulInstance.NODES_SERVICE)
                ? written.thenCompose(isWritten -> isWritten ? copyToServices(key) : DONE)
                : written;
    }

    /// Changes an instance if it still exists.
    CompletableFuture<Boolean> update(InstanceKey key, UnaryOperator<ConsulInstance> change) {
        return edit(key, false, current -> current == null ? null : change.apply(current));
    }

    CompletableFuture<Boolean> remove(InstanceKey key) {
        return edit(key, false, _ -> null);
    }

    private CompletableFuture<Boolean> attempt(
            InstanceKey key, boolean isForced, Edit edit, int attempt) {
        RegisteredInstance seen = backend.registry().instance(key).orElse(null);
        ConsulInstance before = seen == null ? null : ConsulAttributes.declared(seen);
        ConsulInstance after = edit.apply(before);
        if (after != null
                && after.isNodeRecord()
                && after.checks().isEmpty()
                && !after.node().isExternal()) {
            after = null;
        }
        if (Objects.equals(before, after) && (!isForced || before == null)) {
            return CompletableFuture.completedFuture(false);
        }
        InstanceRegistration next =
                after == null ? null : ConsulAttributes.toRegistration(key, after, seen);
        CompletableFuture<Result<Long>> written = new CompletableFuture<>();
        if (seen != null) {
            backend.replace(seen, next, false, written::complete);
        } else {
            backend.registry()
                    .registerIf(
                            new WriteCondition.IfAbsent(),
                            Objects.requireNonNull(next),
                            ClientOrigin.UNKNOWN,
                            written::complete);
        }
        return written.thenCompose(
                result -> {
                    if (attempt < MAX_ATTEMPTS
                            && (result.isRejectedAs(Result.Kind.CONFLICT)
                                    || result.isRejectedAs(Result.Kind.NOT_FOUND))) {
                        return awaitCurrent(ReadScope.of(key), Duration.ZERO)
                                .thenCompose(_ -> attempt(key, isForced, edit, attempt + 1));
                    }
                    CatalogException.unwrap(result);
                    return DONE;
                });
    }

    private CompletableFuture<Boolean> copyToServices(InstanceKey node) {
        return forAll(
                servicesOn(node.namespace(), node.instanceId()).map(CatalogEntry::key).toList(),
                this::copyNodeRecord);
    }

    CompletableFuture<Boolean> copyNodeRecord(InstanceKey key) {
        return update(key, instance -> withNodeRecord(key.namespace(), instance));
    }

    /// Returns the instance with a current copy of its node's record.
    ConsulInstance withNodeRecord(String namespace, ConsulInstance instance) {
        return find(nodeKey(namespace, instance.node().name()))
                .map(CatalogEntry::instance)
                .map(
                        node ->
                                instance.withNode(
                                        node.node(),
                                        node.checks().stream()
                                                .map(CatalogStore::resultOf)
                                                .toList()))
                .orElseGet(() -> instance.withNode(instance.node(), List.of()));
    }

    private static ConsulCheck resultOf(ConsulCheck check) {
        return ConsulCheck.fixed(
                        check.id(), check.name(), check.notes(), check.type(), check.status())
                .withResult(check.status(), check.output());
    }

    /// Runs a bounded number of actions at a time.
    static <T> CompletableFuture<Boolean> forAll(
            Collection<T> items, Function<T, CompletableFuture<Boolean>> action) {
        CompletableFuture<?> last = DONE;
        for (List<T> batch :
                items.stream().gather(Gatherers.windowFixed(MAX_CONCURRENT_WRITES)).toList()) {
            last =
                    last.thenCompose(
                            _ ->
                                    CompletableFuture.allOf(
                                            batch.stream()
                                                    .map(action)
                                                    .toArray(CompletableFuture<?>[]::new)));
        }
        return last.thenApply(_ -> true);
    }
}
