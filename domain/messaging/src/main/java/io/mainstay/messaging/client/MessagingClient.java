package io.mainstay.messaging.client;

import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.topology.rules.EquivalenceRules;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// One client's connection to a virtual host, in any protocol. It holds a slot of the connection
/// limits, and owns a queue session and exclusive queues. Publishes and deliveries use the
/// [session][#session] directly. Confined to the connection's event loop.
///
/// @param <E> the protocol's exception
public final class MessagingClient<E extends Exception> {

    /// @param id unique for the lifetime of the cluster; the owner of exclusive queues
    /// @param name for logs
    public record Identity(String id, String name, ClientUser user, String vhost) {}

    private final Messaging messaging;
    private final ClientQuotas quotas;
    private final Identity identity;
    private final ClientErrors<E> errors;
    private final ClientPermissions<E> permissions;
    private final QueueSession session;
    private final ConnectionWindow window;

    /// Opens the connection.
    ///
    /// @param onWindowOpened runs on any thread when consumers that were denied capacity may retry
    /// @throws E if the user may not open the virtual host, or a limit is reached
    public MessagingClient(
            Messaging messaging,
            ClientQuotas quotas,
            Identity identity,
            ClientErrors<E> errors,
            Executor eventLoop,
            Runnable onWindowOpened)
            throws E {
        this.messaging = messaging;
        this.quotas = quotas;
        this.identity = identity;
        this.errors = errors;
        admit();
        this.permissions =
                new ClientPermissions<>(
                        messaging.topology(), identity.user, identity.vhost, errors);
        this.session = messaging.openSession(eventLoop, identity.name);
        this.window = new ConnectionWindow(onWindowOpened);
    }

    private void admit() throws E {
        TopologyView view = messaging.topology().view();
        VhostView vhost = view.vhost(identity.vhost);
        if (vhost == null) {
            throw errors.create(
                    ClientErrors.Kind.VHOST_REFUSED,
                    "vhost %s not found".formatted(identity.vhost));
        }
        if (!identity.user.canConnect(view)) {
            throw errors.create(
                    ClientErrors.Kind.VHOST_REFUSED,
                    "access to vhost '%s' refused for user '%s'"
                            .formatted(identity.vhost, identity.user.name()));
        }
        quotas.acquireConnection(identity.user.name(), vhost, view, errors);
    }

    public ClientPermissions<E> permissions() {
        return permissions;
    }

    public QueueSession session() {
        return session;
    }

    public ConnectionWindow window() {
        return window;
    }

    /// Counts a channel until [#releaseChannel] is called.
    ///
    /// @throws E if the user's limit is reached
    public void acquireChannel() throws E {
        quotas.acquireChannel(identity.user.name(), messaging.topology().view(), errors);
        messaging.traffic().increment(TrafficCounters.Counter.CHANNELS_OPENED);
    }

    public void releaseChannel() {
        quotas.releaseChannel(identity.user.name());
    }

    /// Creates the limit on a channel's unacked deliveries. Close it with the channel.
    public ChannelWindow newChannelWindow() {
        return new ChannelWindow(window, quotas.unackedLimit());
    }

    /// @throws E if the queue is exclusive to another connection
    public void checkOwner(QueueView queue) throws E {
        if (queue.isExclusive() && !queue.owner().equals(identity.id)) {
            throw errors.create(
                    ClientErrors.Kind.QUEUE_LOCKED,
                    EquivalenceRules.lockedMessage(queue.vhost(), queue.name()));
        }
    }

    /// Cancels consumers, requeues unacked messages and deletes exclusive queues. Call it once, after
    /// the connection's last topology change.
    ///
    /// @param done runs afterwards, on any thread
    public void close(Runnable done) {
        quotas.releaseConnection(identity.user.name(), identity.vhost);
        session.flush();
        CompletableFuture<Void> requeued = new CompletableFuture<>();
        session.close(() -> requeued.complete(null));
        var _ =
                CompletableFuture.allOf(
                                requeued, messaging.topology().onConnectionClosed(identity.id))
                        .whenComplete((_, _) -> done.run());
    }
}
