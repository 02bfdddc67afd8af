package io.mainstay.registry.consul;

import io.mainstay.common.Result;
import io.mainstay.registry.api.ConsulAttributes;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.ConsulNode;
import io.mainstay.registry.api.ConsulService;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceInstancesView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The writes of the catalog API to one node. A request may take several writes; after a failure it can be repeated.
public final class CatalogNodeEditor {
    private final CatalogStore store;
    private final String namespace;
    private final String name;
    private final InstanceKey recordKey;

    CatalogNodeEditor(CatalogStore store, String namespace, String name) {
        this.store = store;
        this.namespace = namespace;
        this.name = name;
        this.recordKey = CatalogStore.nodeKey(namespace, name);
    }

    /// @param keepsNode whether an existing node stays as it is
    /// @param checks by service id; the empty id has those of the node
    public CompletableFuture<Boolean> register(
            ConsulNode node,
            boolean keepsNode,
            @Nullable ConsulService service,
            Map<String, List<ConsulCheck>> checks) {
        return store.whenCurrent(
                namespace,
                () -> {
                    Map<InstanceKey, List<ConsulCheck>> ofOthers = new TreeMap<>();
                    checks.forEach(
                            (id, added) -> {
                                if (!id.isEmpty()
                                        && (service == null || !id.equals(service.id()))) {
                                    ofOthers.put(
                                            findService(id)
                                                    .orElseThrow(
                                                            () ->
                                                                    new CatalogException(
                                                                            Result.Kind.NOT_FOUND,
                                                                            "failed inserting check: Missing service registration"))
                                                    .key(),
                                            added);
                                }
                            });
                    ConsulNode stored =
                            keepsNode
                                    ? entries()
                                            .findFirst()
                                            .map(entry -> entry.instance().node())
                                            .orElse(node)
                                    : node;
                    return store.edit(
                                    recordKey,
                                    false,
                                    current ->
                                            (current == null
                                                            ? ConsulInstance.nodeRecord(stored)
                                                            : current.withNode(stored, List.of()))
                                                    .withChecks(checks.getOrDefault("", List.of())))
                            .thenCompose(
                                    _ ->
                                            service == null
                                                    ? CatalogStore.DONE
                                                    : putService(
                                                            stored,
                                                            service,
                                                            checks.getOrDefault(
                                                                    service.id(), List.of())))
                            .thenCompose(
                                    _ ->
                                            CatalogStore.forAll(
                                                    ofOthers.entrySet(),
                                                    each ->
                                                            store.update(
                                                                    each.getKey(),
                                                                    instance ->
                                                                            instance.withChecks(
                                                                                    each
                                                                                            .getValue()))))
                            .thenCompose(
                                    _ ->
                                            CatalogStore.forAll(
                                                    checks.entrySet(),
                                                    each ->
                                                            removeMovedChecks(
                                                                    each.getKey(),
                                                                    each.getValue())));
                });
    }

    /// A check id is unique on its node.
    private CompletableFuture<Boolean> removeMovedChecks(
            String serviceId, List<ConsulCheck> checks) {
        return CatalogStore.forAll(
                checks,
                check ->
                        removeCheck(
                                check.id(),
                                instance -> !instance.service().id().equals(serviceId)));
    }

    private CompletableFuture<Boolean> removeCheck(String id, Predicate<ConsulInstance> filter) {
        List<CatalogEntry> owners =
                Stream.concat(
                                store.find(recordKey).stream(),
                                find(NamespaceIndex.Field.CHECK_ID, id))
                        .filter(entry -> filter.test(entry.instance()))
                        .toList();
        return CatalogStore.forAll(
                owners, entry -> store.update(entry.key(), instance -> instance.withoutCheck(id)));
    }

    private CompletableFuture<Boolean> putService(
            ConsulNode node, ConsulService service, List<ConsulCheck> checks) {
        CatalogEntry previous = findService(service.id()).orElse(null);
        InstanceKey key =
                previous != null
                                && previous.instance()
                                        .service()
                                        .name()
                                        .equalsIgnoreCase(service.name())
                        ? previous.key()
                        : CatalogStore.serviceKey(namespace, service, recordKey.instanceId());
        return store.edit(
                        key,
                        false,
                        current -> {
                            ConsulInstance base =
                                    current == null && previous != null
                                            ? previous.instance()
                                            : current;
                            return store.withNodeRecord(
                                    namespace,
                                    new ConsulInstance(
                                                    base == null ? "" : base.agent(),
                                                    node,
                                                    service,
                                                    base == null ? List.of() : base.checks(),
                                                    List.of())
                                            .withChecks(checks));
                        })
                .thenCompose(
                        _ ->
                                previous == null || previous.key().equals(key)
                                        ? CatalogStore.DONE
                                        : store.remove(previous.key()));
    }

    public CompletableFuture<Boolean> deregisterService(String id) {
        return store.whenCurrent(
                namespace,
                () ->
                        findService(id)
                                .map(entry -> store.remove(entry.key()))
                                .orElseGet(() -> rejectOtherProtocols(id)));
    }

    /// Such an instance would stay listed after a successful response.
    private CompletableFuture<Boolean> rejectOtherProtocols(String id) {
        for (ServiceInstancesView view : store.index(namespace).snapshot().services()) {
            if (store.find(new InstanceKey(namespace, view.service(), id))
                    .filter(entry -> !ConsulAttributes.isConsul(entry.stored()))
                    .isPresent()) {
                throw new CatalogException(
                        Result.Kind.CONFLICT,
                        "Service \"%s\" was registered through another protocol; deregister it there"
                                .formatted(id));
            }
        }
        return CatalogStore.DONE;
    }

    public CompletableFuture<Boolean> deregisterCheck(String id) {
        return store.whenCurrent(namespace, () -> removeCheck(id, _ -> true));
    }

    /// Removes the node with its Consul services and checks.
    public CompletableFuture<Boolean> deregister() {
        return store.whenCurrent(
                        namespace,
                        () ->
                                CatalogStore.forAll(
                                        store.servicesOn(namespace, name)
                                                .map(CatalogEntry::key)
                                                .toList(),
                                        store::remove))
                .thenCompose(_ -> store.remove(recordKey));
    }

    private Stream<CatalogEntry> entries() {
        return Stream.concat(store.find(recordKey).stream(), store.servicesOn(namespace, name));
    }

    private Optional<CatalogEntry> findService(String id) {
        return find(NamespaceIndex.Field.SERVICE_ID, id).findFirst();
    }

    private Stream<CatalogEntry> find(NamespaceIndex.Field field, String value) {
        return store.index(namespace).stream(
                field, value, owner -> owner.node().equalsIgnoreCase(name));
    }
}
