package io.mainstay.head.consul.kv;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.head.consul.http.BlockingQueries;
import io.mainstay.kv.api.ConsulSession;
import io.mainstay.kv.api.KvLease;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvStores;
import io.mainstay.kv.api.KvView;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulHealth;
import io.mainstay.registry.api.ConsulNode;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.consul.ConsulCatalog;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Ends the sessions whose checks are critical or removed, and reports changes of sessions. Thread-safe.
///
/// Sessions and checks are in different raft groups. Any node may end a session: it reads the session
/// first and then, linearizably, its checks, so that it never acts on a state from before the session.
public final class SessionMonitor {
    public static final Duration TICK = Duration.ofMillis(250);
    private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

    /// @param index the revision at which this node first saw these sessions
    /// @param checked those that depend on the catalog
    private record Sessions(CountedTree<KvLease> all, long index, List<KvLease> checked) {}

    private final KvStores stores;
    private final ConsulCatalog catalog;
    private final BlockingQueries queries;
    private final Map<String, Sessions> byNamespace = new ConcurrentHashMap<>();

    /// The namespaces whose sessions or checks have changed since they were last compared.
    private final Set<String> dirty = ConcurrentHashMap.newKeySet();

    public SessionMonitor(KvStores stores, ConsulCatalog catalog, BlockingQueries queries) {
        this.queries = queries;
        this.stores = stores;
        this.catalog = catalog;
    }

    public void onServiceChanged(ServiceName name) {
        if (byNamespace.containsKey(name.namespace())) {
            dirty.add(name.namespace());
        }
    }

    public void tick() {
        Set<String> stored = new HashSet<>();
        for (KvView view : stores.localViews()) {
            String namespace = view.id().namespace();
            stored.add(namespace);
            if (view.id().protocol() == KvProtocol.CONSUL && !track(view).checked.isEmpty()) {
                // A sharded registry reports changes only while the namespace is cached.
                if (catalog.isKnown(ReadScope.ofNamespace(namespace)) && dirty.remove(namespace)) {
                    var _ = invalidate(namespace);
                }
            }
        }
        byNamespace.keySet().retainAll(stored);
        dirty.retainAll(stored);
    }

    /// Makes the next tick compare with the sessions that a query has seen. It would otherwise miss
    /// an only session that began and ended between two ticks.
    void onWatched(KvView seen) {
        if (!seen.leases().isEmpty()) {
            track(seen);
        }
    }

    private Sessions track(KvView view) {
        String namespace = view.id().namespace();
        Sessions sessions = byNamespace.get(namespace);
        if (sessions == null || sessions.all != view.leases()) {
            sessions =
                    new Sessions(
                            view.leases(),
                            view.revision(),
                            view.leases().asList().stream()
                                    .filter(lease -> dependsOnCatalog(ConsulSession.of(lease)))
                                    .toList());
            byNamespace.put(namespace, sessions);
            dirty.add(namespace);
            queries.wake(new SessionSource(stores.store(view.id()), this));
        }
        return sessions;
    }

    long indexOf(KvView view) {
        Sessions sessions = byNamespace.get(view.id().namespace());
        return sessions != null && sessions.all == view.leases() && !view.leases().isEmpty()
                ? Math.min(sessions.index, view.revision())
                : view.revision();
    }

    /// Ends the failed sessions of a namespace. Always succeeds: the next tick retries a failure.
    public CompletableFuture<?> invalidate(String namespace) {
        KvStore store = ConsulStores.of(stores, namespace);
        KvView view = store.localView();
        List<KvLease> checked = view.leases().isEmpty() ? List.of() : track(view).checked;
        if (checked.isEmpty()) {
            return DONE;
        }
        return catalog.awaitCurrent(ReadScope.ofNamespace(namespace), Duration.ZERO)
                .thenCompose(
                        _ ->
                                CompletableFuture.allOf(
                                        checked.stream()
                                                .filter(
                                                        lease ->
                                                                failureOf(
                                                                                namespace,
                                                                                ConsulSession.of(
                                                                                        lease))
                                                                        .isPresent())
                                                .map(lease -> revoke(store, lease))
                                                .toArray(CompletableFuture<?>[]::new)))
                .handle((_, failure) -> failure == null || dirty.add(namespace));
    }

    private static CompletableFuture<Long> revoke(KvStore store, KvLease lease) {
        CompletableFuture<Long> revoked = new CompletableFuture<>();
        store.revoke(lease.id(), result -> result.complete(revoked));
        return revoked;
    }

    private static Stream<String> checksOf(ConsulSession session) {
        return Stream.concat(session.nodeChecks().stream(), session.serviceChecks().stream());
    }

    private static boolean dependsOnCatalog(ConsulSession session) {
        return session.requiresNode()
                || checksOf(session).anyMatch(id -> !id.equals(ConsulCheck.AGENT_ALIVE.id()));
    }

    CompletableFuture<Boolean> awaitChecksOf(String namespace, ConsulSession session) {
        return dependsOnCatalog(session)
                ? catalog.awaitCurrent(ReadScope.ofNamespace(namespace), Duration.ZERO)
                : DONE;
    }

    /// Returns why a session cannot exist.
    Optional<String> failureOf(String namespace, ConsulSession session) {
        Optional<ConsulNode> node =
                session.requiresNode()
                        ? catalog.findNode(namespace, session.node())
                        : Optional.empty();
        if (session.requiresNode() && node.isEmpty()) {
            return Optional.of("Missing node registration");
        }
        boolean hasAgent = node.filter(ConsulNode::isExternal).isEmpty();
        for (String id :
                checksOf(session)
                        .filter(id -> !hasAgent || !id.equals(ConsulCheck.AGENT_ALIVE.id()))
                        .toList()) {
            Optional<ConsulCheck> check = catalog.findCheck(namespace, session.node(), id);
            if (check.isEmpty()) {
                return Optional.of("Missing check '%s' registration".formatted(id));
            }
            if (check.get().status() == ConsulHealth.CRITICAL) {
                return Optional.of("Check '%s' is in critical state".formatted(id));
            }
        }
        return Optional.empty();
    }
}
