package io.mainstay.bench.changes;

import org.apache.curator.RetryPolicy;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.ServiceCache;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.details.JsonInstanceSerializer;
import org.apache.curator.x.discovery.details.ServiceCacheListener;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Drives ZooKeeper the way applications use it for discovery. Instances are ephemeral znodes of
/// curator-x-discovery; one that will be killed has its own session. Subscribers are Curator
/// `ServiceCache`s, or [RawZooKeeperWatcher]s where a thousand caches would not fit into one
/// process.
public final class ZooKeeperDiscoveryDriver implements DiscoveryDriver {

    private static final int INITIAL_INSTANCES = 20;
    private static final int LONG_SESSION_MS = 60_000;
    private static final int CONNECT_MS = 30_000;
    private static final String BASE = "/services";
    private static final RetryPolicy RETRY = new RetryOneTime(100);

    private final int port;
    private final String service;
    private final int subscribers;
    private final int sessionMs;
    private final CuratorFramework owner;
    private final ServiceDiscovery<Void> discovery;
    private final Map<String, ServiceInstance<Void>> registered = new HashMap<>();
    private final Map<String, KillableZooKeeperSession> killableSessions = new HashMap<>();
    private final List<AutoCloseable> watchers = new ArrayList<>();
    private volatile @Nullable PropagationTimer timer;

    /// @param sessionMs the timeout of the sessions that are killed
    /// @param raw whether the subscribers are [RawZooKeeperWatcher]s
    public ZooKeeperDiscoveryDriver(
            int port, String service, int subscribers, int sessionMs, boolean raw)
            throws Exception {
        this.port = port;
        this.service = service;
        this.subscribers = subscribers;
        this.sessionMs = sessionMs;
        owner = startCurator(LONG_SESSION_MS);
        discovery = startDiscovery(owner);
        for (int i = 0; i < INITIAL_INSTANCES; i++) {
            discovery.registerService(instance("present-" + i));
        }
        for (int i = 0; i < subscribers; i++) {
            int subscriber = i;
            watchers.add(
                    raw
                            ? new RawZooKeeperWatcher(
                                    port, BASE + "/" + service, this::report, subscriber)
                            : startCachingSubscriber(subscriber));
        }
    }

    private CuratorFramework startCurator(int timeoutMs) throws Exception {
        CuratorFramework curator =
                CuratorFrameworkFactory.newClient(
                        "127.0.0.1:" + port, timeoutMs, CONNECT_MS, RETRY);
        curator.start();
        if (!curator.blockUntilConnected(60, TimeUnit.SECONDS)) {
            throw new IOException("Failed to connect to ZooKeeper within 60 s");
        }
        return curator;
    }

    private static ServiceDiscovery<Void> startDiscovery(CuratorFramework curator)
            throws Exception {
        ServiceDiscovery<Void> discovery =
                ServiceDiscoveryBuilder.builder(Void.class).client(curator).basePath(BASE).build();
        discovery.start();
        return discovery;
    }

    private ServiceInstance<Void> instance(String id) throws Exception {
        return ServiceInstance.<Void>builder()
                .name(service)
                .id(id)
                .address("127.0.0.1")
                .port(8080)
                .build();
    }

    /// Subscribes as an application would: with its own client, service discovery and cache
    /// listener.
    private AutoCloseable startCachingSubscriber(int subscriber) throws Exception {
        CuratorFramework curator = startCurator(LONG_SESSION_MS);
        ServiceCache<Void> cache =
                startDiscovery(curator).serviceCacheBuilder().name(service).build();
        Set<String> knownIds = new HashSet<>();
        cache.addListener(
                new ServiceCacheListener() {
                    @Override
                    public void cacheChanged() {
                        Set<String> currentIds = new HashSet<>();
                        cache.getInstances().forEach(one -> currentIds.add(one.getId()));
                        synchronized (knownIds) {
                            currentIds.stream()
                                    .filter(id -> !knownIds.contains(id))
                                    .forEach(id -> report(subscriber, id, true));
                            knownIds.stream()
                                    .filter(id -> !currentIds.contains(id))
                                    .forEach(id -> report(subscriber, id, false));
                            knownIds.clear();
                            knownIds.addAll(currentIds);
                        }
                    }

                    @Override
                    public void stateChanged(CuratorFramework client, ConnectionState state) {}
                });
        cache.start();
        return curator;
    }

    private void report(int subscriber, String id, boolean present) {
        PropagationTimer current = timer;
        if (current != null) {
            current.report(subscriber, id, present);
        }
    }

    @Override
    public void watch(PropagationTimer next) {
        timer = next;
    }

    @Override
    public int subscribers() {
        return subscribers;
    }

    @Override
    public long register(String id) throws Exception {
        ServiceInstance<Void> instance = instance(id);
        registered.put(id, instance);
        long startNanos = System.nanoTime();
        discovery.registerService(instance);
        return startNanos;
    }

    @Override
    public long cancel(String id) throws Exception {
        ServiceInstance<Void> instance = registered.remove(id);
        long startNanos = System.nanoTime();
        if (instance != null) {
            discovery.unregisterService(instance);
        }
        return startNanos;
    }

    @Override
    public void registerKillable(String id) throws Exception {
        killableSessions.put(
                id,
                new KillableZooKeeperSession(
                        port,
                        BASE + "/" + service + "/" + id,
                        new JsonInstanceSerializer<>(Void.class).serialize(instance(id)),
                        sessionMs));
    }

    /// The session lasts until its timeout, because ZooKeeper does not expire it when the
    /// connection closes.
    @Override
    public long kill(String id) throws Exception {
        KillableZooKeeperSession session = killableSessions.remove(id);
        long startNanos = System.nanoTime();
        if (session != null) {
            session.close();
        }
        return startNanos;
    }

    @Override
    public long registerSilent(String id) throws Exception {
        registerKillable(id);
        KillableZooKeeperSession session = killableSessions.get(id);
        return (session == null ? System.nanoTime() : session.lastSentNanos())
                + TimeUnit.MILLISECONDS.toNanos(sessionMs);
    }

    @Override
    public boolean supports(Change change) {
        return true;
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable watcher : watchers) {
            watcher.close();
        }
        for (KillableZooKeeperSession session : killableSessions.values()) {
            session.close();
        }
        discovery.close();
        owner.close();
    }
}
