package io.mainstay.registry.consul;

import io.mainstay.common.Result;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulHealth;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.ConsulNode;
import io.mainstay.registry.api.ConsulService;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.consul.NamespaceIndex.Field;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The Consul agent of one client host. Service and check ids are unique per agent, so an id means,
/// in this order: the instance that this host registered, the one at this host's address, or one of the
/// [shared agent][ConsulInstance#ANY_AGENT].
public final class HostAgent {
    private final CatalogStore store;
    private final CheckScheduler scheduler;
    private final String namespace;
    private final String host;
    private final boolean isShared;

    HostAgent(
            CatalogStore store,
            CheckScheduler scheduler,
            String namespace,
            String host,
            boolean isShared) {
        this.store = store;
        this.scheduler = scheduler;
        this.namespace = namespace;
        this.host = host;
        this.isShared = isShared;
    }

    public ConsulNode node() {
        return ConsulNode.ofHost(host);
    }

    private InstanceKey nodeKey() {
        return CatalogStore.nodeKey(namespace, node().name());
    }

    /// Returns its services and its node record. The namespace must have been awaited.
    public List<RegisteredInstance> instances() {
        Stream<CatalogEntry> services =
                Stream.of(host, ConsulInstance.ANY_AGENT)
                        .flatMap(
                                agent ->
                                        store.index(namespace).stream(
                                                Field.AGENT, agent, _ -> true));
        return Stream.concat(store.find(nodeKey()).stream(), services)
                .map(CatalogEntry::stored)
                .toList();
    }

    /// The namespace must have been awaited.
    public Optional<CatalogEntry> service(String id) {
        return findOne(Field.SERVICE_ID, id).map(entry -> CatalogEntry.effective(entry.stored()));
    }

    private List<CatalogEntry> find(Field field, String id) {
        List<Predicate<NamespaceIndex.Owner>> preferences =
                List.of(
                        each -> each.agent().equals(host),
                        each -> !each.agent().isEmpty() && each.address().equals(host),
                        each ->
                                isShared
                                        ? !each.agent().isEmpty()
                                        : each.agent().equals(ConsulInstance.ANY_AGENT));
        return preferences.stream()
                .map(matches -> store.index(namespace).find(field, id, matches))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private Optional<CatalogEntry> findOne(Field field, String id) {
        List<CatalogEntry> found = find(field, id);
        if (found.size() > 1) {
            throw new CatalogException(
                    Result.Kind.CONFLICT,
                    "ID \"%s\" is registered for the addresses %s and %s: use unique IDs, or /v1/catalog/deregister"
                            .formatted(
                                    id,
                                    found.getFirst().instance().address(),
                                    found.getLast().instance().address()));
        }
        return found.stream().findFirst();
    }

    private Optional<CatalogEntry> ownerOfCheck(String id) {
        return store.find(nodeKey())
                .filter(entry -> entry.instance().check(id) != null)
                .or(() -> findOne(Field.CHECK_ID, id));
    }

    /// Registers a service. Its existing checks keep their results, and their timers restart.
    ///
    /// @param replacesChecks whether to remove the checks that are not given
    public CompletableFuture<Boolean> register(
            ConsulService service, List<ConsulCheck> checks, boolean replacesChecks) {
        return store.whenCurrent(namespace, () -> putService(service, checks, replacesChecks));
    }

    private CompletableFuture<Boolean> putService(
            ConsulService service, List<ConsulCheck> checks, boolean replacesChecks) {
        checks.forEach(check -> requireUnused(check.id(), service.id()));
        String address = service.address().isEmpty() ? host : service.address();
        String agent = isShared ? ConsulInstance.ANY_AGENT : host;
        InstanceKey key = keyOf(service, address);
        List<CatalogEntry> replaced = new ArrayList<>();
        boolean needsOwnNode = isShared;
        for (CatalogEntry other :
                store.index(namespace)
                        .find(
                                Field.SERVICE_ID,
                                service.id(),
                                owner -> owner.agent().equals(agent))) {
            if (other.key().equals(key)) {
                continue;
            }
            if (isReplaced(other.instance(), address)) {
                replaced.add(other);
            } else {
                needsOwnNode |= other.instance().node().name().equals(node().name());
            }
        }
        ConsulInstance added =
                new ConsulInstance(
                        agent,
                        needsOwnNode ? ConsulNode.ofHost(address) : node(),
                        service,
                        List.of(),
                        List.of());
        ConsulInstance moved = replaced.isEmpty() ? null : replaced.getFirst().instance();
        CatalogStore.Edit edit =
                current ->
                        store.withNodeRecord(
                                namespace,
                                merge(
                                        current == null ? moved : current,
                                        added,
                                        checks,
                                        replacesChecks));
        return restartTimers(key, checks)
                .thenCompose(isForced -> store.edit(key, isForced, edit))
                .thenCompose(
                        _ -> CatalogStore.forAll(replaced, entry -> store.remove(entry.key())));
    }

    /// Adds the port for containers that publish different ports of one machine under one id.
    private InstanceKey keyOf(ConsulService service, String address) {
        InstanceKey key = CatalogStore.serviceKey(namespace, service, address);
        return store.find(key)
                        .filter(entry -> isOtherEndpoint(entry.instance(), service))
                        .isPresent()
                ? CatalogStore.serviceKey(namespace, service, address + ":" + service.port())
                : key;
    }

    private boolean isOtherEndpoint(ConsulInstance other, ConsulService service) {
        return other.service().port() != service.port()
                && !other.agent().equals(host)
                && !other.agent().equals(ConsulInstance.ANY_AGENT);
    }

    /// Decides on an instance with the same id from the same agent. With another address it is either
    /// this client's earlier registration, or another host behind the same NAT or proxy.
    private static boolean isReplaced(ConsulInstance other, String address) {
        if (other.address().equals(address)) {
            return true;
        }
        if (other.checks().stream()
                .anyMatch(
                        check ->
                                check.hasTtl()
                                        && check.status() == ConsulHealth.CRITICAL
                                        && check.output().startsWith(InstanceChecks.TTL_EXPIRED))) {
            return true;
        }
        if (other.checks().stream().anyMatch(ConsulCheck::isProbed)
                && other.checks().stream().noneMatch(ConsulCheck::hasTtl)) {
            // Its probe shows which of the two it is.
            return false;
        }
        throw new CatalogException(
                Result.Kind.CONFLICT,
                "Service ID \"%s\" is registered with the address %s from the same client address: deregister it first, or use unique IDs"
                        .formatted(other.service().id(), other.address()));
    }

    private ConsulInstance merge(
            @Nullable ConsulInstance current,
            ConsulInstance added,
            List<ConsulCheck> checks,
            boolean replacesChecks) {
        if (current == null) {
            return added.withChecks(checks);
        }
        if (isOtherEndpoint(current, added.service())) {
            throw new CatalogException(
                    Result.Kind.UNAVAILABLE,
                    "Another host has just registered this service ID; try again");
        }
        ConsulInstance base = replacesChecks ? added : added.withChecks(current.checks());
        return base.withChecks(keepingResults(current, checks));
    }

    private static List<ConsulCheck> keepingResults(
            ConsulInstance current, List<ConsulCheck> checks) {
        return checks.stream()
                .map(
                        check ->
                                current.check(check.id()) instanceof ConsulCheck old
                                        ? check.withResult(old.status(), old.output())
                                        : check)
                .toList();
    }

    private void requireUnused(String checkId, String serviceId) {
        if (Stream.concat(store.find(nodeKey()).stream(), find(Field.CHECK_ID, checkId).stream())
                .map(CatalogEntry::instance)
                .anyMatch(
                        owner ->
                                owner.check(checkId) != null
                                        && !owner.service().id().equals(serviceId))) {
            throw new CatalogException(
                    Result.Kind.CONFLICT,
                    "CheckID \"%s\" belongs to another service or to the node; deregister it first"
                            .formatted(checkId));
        }
    }

    private CompletableFuture<Boolean> restartTimers(InstanceKey key, List<ConsulCheck> checks) {
        List<String> ids =
                checks.stream().filter(ConsulCheck::isManaged).map(ConsulCheck::id).toList();
        return ids.isEmpty() || store.find(key).isEmpty()
                ? CompletableFuture.completedFuture(false)
                : scheduler.renew(new CheckRenewal(key, ids, true));
    }

    /// Succeeds for an unknown id, but not for one that only other hosts have.
    public CompletableFuture<Boolean> deregister(String id) {
        return store.whenCurrent(
                namespace,
                () ->
                        findOne(Field.SERVICE_ID, id)
                                .map(entry -> store.remove(entry.key()))
                                .orElseGet(() -> rejectIfElsewhere(Field.SERVICE_ID, id)));
    }

    private CompletableFuture<Boolean> rejectIfElsewhere(Field field, String id) {
        Optional<CatalogEntry> other =
                store.index(namespace).stream(field, id, owner -> !owner.agent().isEmpty())
                        .findFirst();
        if (other.isPresent()) {
            throw new CatalogException(
                    Result.Kind.NOT_FOUND,
                    "ID \"%s\" was registered from %s, not from %s: use /v1/catalog/deregister, or set consul.shared-agent"
                            .formatted(id, other.get().instance().agent(), host));
        }
        return CatalogStore.DONE;
    }

    private InstanceKey ownerKey(String serviceId) {
        return serviceId.isEmpty()
                ? nodeKey()
                : findOne(Field.SERVICE_ID, serviceId)
                        .orElseThrow(() -> unknownService(serviceId))
                        .key();
    }

    private static CatalogException unknownService(String id) {
        return new CatalogException(
                Result.Kind.NOT_FOUND, "ServiceID \"%s\" does not exist".formatted(id));
    }

    /// @param serviceId empty for a check of the node
    public CompletableFuture<Boolean> registerCheck(String serviceId, ConsulCheck check) {
        return store.whenCurrent(
                namespace,
                () -> {
                    InstanceKey key = ownerKey(serviceId);
                    requireUnused(check.id(), serviceId);
                    return restartTimers(key, List.of(check))
                            .thenCompose(
                                    isForced ->
                                            store.edit(
                                                    key,
                                                    isForced,
                                                    current -> {
                                                        if (current == null
                                                                && !serviceId.isEmpty()) {
                                                            throw unknownService(serviceId);
                                                        }
                                                        ConsulInstance owner =
                                                                current == null
                                                                        ? ConsulInstance.nodeRecord(
                                                                                node())
                                                                        : current;
                                                        return !check.isManaged()
                                                                        && owner.check(check.id())
                                                                                != null
                                                                ? owner
                                                                : owner.withChecks(
                                                                        keepingResults(
                                                                                owner,
                                                                                List.of(check)));
                                                    }));
                });
    }

    public CompletableFuture<Boolean> deregisterCheck(String id) {
        return store.whenCurrent(
                namespace,
                () ->
                        ownerOfCheck(id)
                                .map(
                                        entry ->
                                                store.update(
                                                        entry.key(),
                                                        owner -> owner.withoutCheck(id)))
                                .orElseGet(() -> rejectIfElsewhere(Field.CHECK_ID, id)));
    }

    /// @param serviceId empty for the node
    /// @param reason null to end the maintenance
    public CompletableFuture<Boolean> setMaintenance(String serviceId, @Nullable String reason) {
        String id = serviceId.isEmpty() ? "_node_maintenance" : "_service_maintenance:" + serviceId;
        return reason == null
                ? store.whenCurrent(
                        namespace,
                        () -> store.update(ownerKey(serviceId), owner -> owner.withoutCheck(id)))
                : registerCheck(
                        serviceId,
                        ConsulCheck.fixed(
                                id,
                                (serviceId.isEmpty() ? "Node" : "Service") + " Maintenance Mode",
                                reason,
                                ConsulCheck.MAINTENANCE,
                                ConsulHealth.CRITICAL));
    }

    /// Sets the result of a TTL check, and restarts its timer. An unchanged result is not written to the log.
    public CompletableFuture<Boolean> updateTtl(String id, ConsulHealth status, String output) {
        // A known check needs only its own raft group, so that a failed shard expires no others.
        List<CatalogEntry> known = find(Field.CHECK_ID, id);
        Supplier<CompletableFuture<Boolean>> afterLookup =
                () ->
                        store.whenCurrent(
                                namespace,
                                () ->
                                        updateTtl(
                                                ownerOfCheck(id).orElseThrow(() -> noTtl(id)).key(),
                                                id,
                                                status,
                                                output));
        if (known.size() != 1 || !known.getFirst().instance().agent().equals(host)) {
            return afterLookup.get();
        }
        InstanceKey key = known.getFirst().key();
        return store.awaitCurrent(ReadScope.of(key), Duration.ZERO)
                .thenCompose(
                        _ ->
                                store.find(key).isPresent()
                                        ? updateTtl(key, id, status, output)
                                        : afterLookup.get());
    }

    /// A status must take effect even if its output exceeds a limit of the registry.
    private CompletableFuture<Boolean> updateTtl(
            InstanceKey key, String id, ConsulHealth status, String output) {
        return writeTtl(key, id, status, output)
                .exceptionallyCompose(
                        failure ->
                                failure.getCause() instanceof CatalogException rejected
                                                && (rejected.kind() == Result.Kind.LIMIT
                                                        || rejected.kind() == Result.Kind.INVALID)
                                        ? writeTtl(key, id, status, "")
                                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Boolean> writeTtl(
            InstanceKey key, String id, ConsulHealth status, String output) {
        return scheduler
                .renew(new CheckRenewal(key, List.of(id), status != ConsulHealth.CRITICAL))
                .thenCompose(
                        isForced ->
                                store.edit(
                                        key,
                                        isForced,
                                        owner -> {
                                            if (owner != null
                                                    && owner.check(id) instanceof ConsulCheck check
                                                    && check.hasTtl()) {
                                                return owner.withChecks(
                                                        List.of(check.withResult(status, output)));
                                            }
                                            throw noTtl(id);
                                        }));
    }

    /// Results in 500, as in Consul 1.7. Older Spring clients register again on no other status.
    private static CatalogException noTtl(String id) {
        return new CatalogException(
                Result.Kind.UNAVAILABLE,
                "CheckID \"%s\" does not have associated TTL".formatted(id));
    }
}
