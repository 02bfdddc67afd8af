package io.mainstay.head.nacos.naming;

import io.mainstay.head.nacos.transport.NacosConnection;
import io.mainstay.head.nacos.wire.NacosException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The naming state of one gRPC connection. Confined to its event loop.
final class NamingClient implements NacosConnection.Attachment {

    private static final int MAX_SUBSCRIPTIONS = 10_000;
    private static final long RENEW_NANOS = Duration.ofSeconds(1).toNanos();

    /// A connection that closes after this long without a request has timed out, perhaps through a
    /// network fault. Eviction protection must then apply.
    private static final long IDLE_NANOS = Duration.ofSeconds(15).toNanos();

    private final NamingClients clients;
    private final NacosConnection connection;
    private final Map<InstanceQuery, NamingSubscription> subscriptions = new HashMap<>();
    private @Nullable ConnectionInstances instances;
    private long renewedNanos;
    private boolean isRedirected;

    NamingClient(NamingClients clients, NacosConnection connection) {
        this.clients = clients;
        this.connection = connection;
        this.renewedNanos = clients.nanoTime();
    }

    ConnectionInstances instances() {
        if (instances == null) {
            instances = clients.openInstances(connection);
        }
        return instances;
    }

    /// @param response the list that the client gets in the response
    void subscribe(InstanceQuery query, EncodedInstanceList response) {
        if (!subscriptions.containsKey(query) && !clients.hasRoom(subscriptions.size())) {
            throw new NacosException(
                    NacosException.Kind.LIMIT,
                    "Subscription rejected: the memory pool registry-subscriptions is full.");
        }
        unsubscribe(query);
        if (subscriptions.size() >= MAX_SUBSCRIPTIONS) {
            throw new NacosException(
                    NacosException.Kind.LIMIT,
                    "A connection may have at most %d subscriptions.".formatted(MAX_SUBSCRIPTIONS));
        }
        subscriptions.put(query, clients.openSubscription(connection, query, response));
    }

    void unsubscribe(InstanceQuery query) {
        NamingSubscription subscription = subscriptions.remove(query);
        if (subscription != null) {
            subscription.close();
        }
    }

    /// Makes the client connect to its next server. Any thread.
    void redirect() {
        connection.execute(
                () -> {
                    isRedirected = true;
                    connection.close();
                });
    }

    @Override
    public void onRequest() {
        long now = clients.nanoTime();
        if (now - renewedNanos >= RENEW_NANOS) {
            renewedNanos = now;
            if (instances != null) {
                instances.renew();
            }
        }
    }

    @Override
    public void onClosed(boolean isNodeStopping) {
        clients.remove(this);
        subscriptions.values().forEach(NamingSubscription::close);
        if (instances != null) {
            instances.close(
                    !isNodeStopping
                            && !isRedirected
                            && clients.nanoTime() - renewedNanos < IDLE_NANOS);
        }
    }
}
