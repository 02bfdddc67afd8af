package io.mainstay.messaging.service;

import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Tracks the [ClientConnections] of this process. Closes the connections of a deleted virtual
/// host, even if a new one with the same name exists.
final class ClientConnectionTracker implements ClientConnections {

    /// The incarnation of a virtual host that does not exist.
    private static final long NO_INCARNATION = -1;

    private final Supplier<TopologyView> topology;
    private final TrafficCounters traffic;
    private final Map<String, TrackedConnection> byId = new LinkedHashMap<>();

    /// The number of connections per virtual host. This map stays small however many connections
    /// there are.
    private final Map<VhostIncarnation, Integer> countByVhost = new HashMap<>();

    /// The permissions of the last view. Views share them until they change.
    private Collection<TopologyView.PermissionView> permissions = List.of();

    private Collection<TopologyView.TopicPermissionView> topicPermissions = List.of();

    /// The connections of other nodes; `null` on a single node.
    private volatile @Nullable RemoteClientConnections remote;

    private record VhostIncarnation(String vhost, long incarnation) {
        boolean existsIn(TopologyView view) {
            return incarnation == ClientConnectionTracker.incarnation(view, vhost);
        }
    }

    private record TrackedConnection(
            ClientConnection connection, VhostIncarnation vhostIncarnation) {
        void closeForDeletedVhost() {
            connection.close("vhost '%s' is deleted".formatted(vhostIncarnation.vhost));
        }
    }

    /// @param topology supplies the current view
    /// @param traffic counts opened and closed connections
    ClientConnectionTracker(Supplier<TopologyView> topology, TrafficCounters traffic) {
        this.topology = topology;
        this.traffic = traffic;
    }

    /// Includes the connections of other nodes from now on.
    void setRemoteConnections(RemoteClientConnections remoteConnections) {
        remote = remoteConnections;
    }

    private static long incarnation(TopologyView view, String vhost) {
        VhostView current = view.vhost(vhost);
        return current == null ? NO_INCARNATION : current.incarnation();
    }

    /// Called on the apply thread of `meta` for each new view.
    synchronized void onTopologyChanged(TopologyView view) {
        if (!countByVhost.keySet().stream()
                .allMatch(vhostIncarnation -> vhostIncarnation.existsIn(view))) {
            for (TrackedConnection tracked : byId.values()) {
                if (!tracked.vhostIncarnation.existsIn(view)) {
                    tracked.closeForDeletedVhost();
                }
            }
        }
        if (!permissions.equals(view.permissions())
                || !topicPermissions.equals(view.topicPermissions())) {
            byId.values().forEach(tracked -> tracked.connection.recheckPermissions());
        }
        permissions = view.permissions();
        topicPermissions = view.topicPermissions();
    }

    @Override
    public synchronized void onOpened(ClientConnection connection) {
        String vhost = connection.info().vhost();
        VhostIncarnation vhostIncarnation =
                new VhostIncarnation(vhost, incarnation(topology.get(), vhost));
        TrackedConnection tracked = new TrackedConnection(connection, vhostIncarnation);
        byId.put(connection.id(), tracked);
        traffic.increment(TrafficCounters.Counter.CONNECTIONS_OPENED);
        countByVhost.merge(vhostIncarnation, 1, Integer::sum);
        if (vhostIncarnation.incarnation == NO_INCARNATION) {
            tracked.closeForDeletedVhost();
        }
    }

    @Override
    public synchronized void onClosed(ClientConnection connection) {
        TrackedConnection tracked = byId.get(connection.id());
        if (tracked != null && tracked.connection == connection) {
            byId.remove(connection.id());
            traffic.increment(TrafficCounters.Counter.CONNECTIONS_CLOSED);
            countByVhost.computeIfPresent(
                    tracked.vhostIncarnation, (vhostIncarnation, n) -> n == 1 ? null : n - 1);
        }
    }

    @Override
    public synchronized @Nullable ClientConnection connection(String id) {
        TrackedConnection tracked = byId.get(id);
        return tracked == null ? null : tracked.connection;
    }

    @Override
    public synchronized Collection<ClientConnection> connections() {
        return byId.values().stream().map(TrackedConnection::connection).toList();
    }

    @Override
    public CompletableFuture<Listing> clusterConnections() {
        List<ClientConnection> all = new ArrayList<>(connections());
        RemoteClientConnections remoteConnections = remote;
        return remoteConnections == null
                ? CompletableFuture.completedFuture(new Listing(all, List.of(), true))
                : remoteConnections
                        .fetchAll()
                        .thenApply(
                                remoteList -> {
                                    all.addAll(remoteList.connections());
                                    return new Listing(
                                            all,
                                            remoteList.missingNodes(),
                                            remoteList.hasAllReachable());
                                });
    }
}
