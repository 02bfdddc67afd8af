package io.mainstay.registry.consul;

import io.mainstay.common.Result;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.ConsulNode;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceName;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Consul's catalog on this node. Thread-safe. Futures complete on any thread, and fail with a [CatalogException].
public final class ConsulCatalog {
    private final CatalogBackend backend;
    private final CatalogStore store;
    private final CheckScheduler checks;

    public ConsulCatalog(CatalogBackend backend, Clock clock, PeerRpc rpc) {
        this.backend = backend;
        this.store = new CatalogStore(backend);
        this.checks = new CheckScheduler(backend, store, clock, rpc);
    }

    /// Starts running checks. Call it once clients can send heartbeats.
    public void start(ServiceRuntime runtime) {
        runtime.every(CheckScheduler.TICK, checks::tick);
        runtime.every(Duration.ofMinutes(1), store::dropIdleIndexes);
    }

    public void probeWith(CheckProber prober) {
        checks.probeWith(prober);
    }

    /// Sets the listener for changed services. It runs on an apply thread.
    public void onChange(Consumer<ServiceName> listener) {
        backend.onChange(listener);
    }

    /// Completes once a scope has every change that was acknowledged more than `maxAge` ago.
    public CompletableFuture<Boolean> awaitCurrent(ReadScope scope, Duration maxAge) {
        return store.awaitCurrent(scope, maxAge);
    }

    /// Completes once this node has some state of a scope, also without a quorum.
    public CompletableFuture<Boolean> awaitKnown(ReadScope scope) {
        CompletableFuture<Result<Result.Empty>> known = new CompletableFuture<>();
        backend.registry().load(scope, known::complete);
        return known.thenApply(CatalogException::unwrap).thenApply(_ -> true);
    }

    /// See [io.mainstay.registry.api.ServiceRegistry#isKnown].
    public boolean isKnown(ReadScope scope) {
        return backend.registry().isKnown(scope);
    }

    /// Reads a service or a namespace that has been awaited.
    public CatalogSnapshot read(ReadScope scope) {
        if (!backend.registry().isKnown(scope)) {
            throw new CatalogException(
                    Result.Kind.UNAVAILABLE, "The registry's shard is not loaded; try again");
        }
        return scope.isWithinService()
                ? CatalogSnapshot.ofService(backend.service(scope.serviceName()))
                : store.index(scope.namespace()).snapshot();
    }

    /// Returns a check of a node or of one of its services. The namespace must have been awaited.
    public Optional<ConsulCheck> findCheck(String namespace, String node, String id) {
        return Stream.concat(
                        store.find(CatalogStore.nodeKey(namespace, node)).stream(),
                        store.index(namespace).stream(
                                NamespaceIndex.Field.CHECK_ID,
                                id,
                                owner ->
                                        owner.node().equalsIgnoreCase(node)
                                                || owner.agent().equals(ConsulInstance.ANY_AGENT)))
                .map(CatalogEntry::instance)
                .flatMap(instance -> Stream.ofNullable(instance.check(id)))
                .findFirst();
    }

    /// Returns a node that has a record or Consul services. The namespace must have been awaited.
    public Optional<ConsulNode> findNode(String namespace, String name) {
        return store.find(CatalogStore.nodeKey(namespace, name))
                .or(() -> store.servicesOn(namespace, name).findFirst())
                .map(entry -> entry.instance().node());
    }

    /// @param host the client's IP address
    /// @param isShared whether it may address the services of all hosts, and they its own
    public HostAgent agent(String namespace, String host, boolean isShared) {
        return new HostAgent(store, checks, namespace, host, isShared);
    }

    public CatalogNodeEditor node(String namespace, String name) {
        return new CatalogNodeEditor(store, namespace, name);
    }
}
