package io.mainstay.head.nacos.naming;

import io.mainstay.common.NodeServices;
import io.mainstay.head.nacos.transport.NacosConnection;
import io.mainstay.head.nacos.transport.NacosGrpcCall;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.service.RegistryReadBarrier;
import io.mainstay.registry.service.RegistryService;
import io.mainstay.registry.session.RegistrySessionManager;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Tracks this node's gRPC naming clients. Thread-safe.
///
/// Disconnects them while the node is isolated or lags. They would otherwise keep outdated lists,
/// and the other nodes would evict their instances.
final class NamingClients {

    private static final Logger LOG = LoggerFactory.getLogger(NamingClients.class);
    private static final int MAX_SESSIONS = 50_000;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final long ISOLATION_NANOS = Duration.ofSeconds(5).toNanos();

    /// The client's request timeout.
    private static final long RESPONSE_NANOS = Duration.ofSeconds(3).toNanos();

    private record Recheck(long dueNanos, Runnable task) {}

    private final Clock clock;
    private final ServiceRegistry registry;
    private final RegistryReadBarrier barrier;
    private final PushEngine pushes;
    private final InstanceListCache lists;
    private final RegistrySessionManager sessions;
    private final int graceMs;
    private final Set<NamingClient> clients = ConcurrentHashMap.newKeySet();
    private final Queue<Recheck> rechecks = new ConcurrentLinkedQueue<>();
    private volatile boolean isChecking;
    private volatile long currentNanos;

    NamingClients(NodeServices services, Clock clock, InstanceListCache lists, int graceMs) {
        this.clock = clock;
        this.registry = services.get(ServiceRegistry.class);
        this.barrier = services.get(RegistryReadBarrier.class);
        this.pushes = services.get(PushEngine.class);
        this.lists = lists;
        this.graceMs = graceMs;
        this.sessions =
                new RegistrySessionManager(
                        registry, services.get(RegistryService.class)::evict, clock, MAX_SESSIONS);
        this.currentNanos = clock.nanoTime();
    }

    /// Returns the client of a call. Called on its event loop.
    NamingClient of(NacosGrpcCall call) {
        NacosConnection connection = call.connection();
        if (!connection.isOpen()) {
            throw new NacosException(NacosException.Kind.UNAVAILABLE, "The connection is closed.");
        }
        return connection.attachment(
                NamingClient.class,
                () -> {
                    NamingClient client = new NamingClient(this, connection);
                    clients.add(client);
                    return client;
                });
    }

    void remove(NamingClient client) {
        clients.remove(client);
    }

    /// See [PushEngine#hasRoom].
    boolean hasRoom(int subscriptions) {
        return pushes.hasRoom(subscriptions);
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    ConnectionInstances openInstances(NacosConnection connection) {
        return new ConnectionInstances(connection, sessions, registry, graceMs);
    }

    /// A client handles the response and pushes on different threads, and keeps whichever list it
    /// handles last. So if the list changes right after the response, it is pushed once more later.
    NamingSubscription openSubscription(
            NacosConnection connection, InstanceQuery query, EncodedInstanceList response) {
        NamingSubscription subscription = new NamingSubscription(connection, query, lists);
        subscription.start(pushes);
        int responseHash = response.hosts().hashCode();
        rechecks.add(
                new Recheck(
                        clock.nanoTime() + RESPONSE_NANOS,
                        () -> {
                            if (lists.current(query).hosts().hashCode() != responseHash) {
                                connection.execute(subscription::send);
                            }
                        }));
        return subscription;
    }

    /// Must be called frequently, from one thread.
    void tick() {
        sessions.tick();
        long now = clock.nanoTime();
        while (!rechecks.isEmpty() && now - rechecks.element().dueNanos() >= 0) {
            rechecks.remove().task().run();
        }
        if (clients.isEmpty()) {
            currentNanos = now;
        } else if (!isChecking) {
            isChecking = true;
            barrier.awaitAll(CHECK_INTERVAL, this::onChecked);
        }
    }

    private void onChecked(boolean isCurrent) {
        long now = clock.nanoTime();
        if (isCurrent) {
            currentNanos = now;
        } else if (now - currentNanos > ISOLATION_NANOS) {
            currentNanos = now;
            LOG.warn(
                    "Disconnecting {} Nacos naming clients: this node cannot confirm that its registry is current",
                    clients.size());
            clients.forEach(NamingClient::redirect);
        }
        isChecking = false;
    }
}
