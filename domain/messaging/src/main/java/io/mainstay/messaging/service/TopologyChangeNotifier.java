package io.mainstay.messaging.service;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.queue.leader.QueueDispatcher;
import io.mainstay.messaging.service.HostedQueueGroups.HostedQueueGroup;
import io.mainstay.messaging.topology.state.TopologyMachine;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.function.BiConsumer;

/// Notifies this node's dispatchers, client connections and counters of each new topology view.
/// Confined to the apply thread, unless a method says otherwise.
final class TopologyChangeNotifier implements TopologyMachine.Watcher {

    private final HostedQueueGroups hosted;
    private final ClientConnectionTracker clients;
    private final TrafficCounters traffic;
    private final QueueDiffTracker queueTracker = new QueueDiffTracker();

    /// Holds the diffs of one view between the two watcher callbacks.
    private Map<Integer, QueueDiffTracker.QueueDiff> diffs = Map.of();

    private volatile long revision = -1;
    private volatile @Nullable ClusterWideTopology clusterTopology;

    TopologyChangeNotifier(
            HostedQueueGroups hosted, ClientConnectionTracker clients, TrafficCounters traffic) {
        this.hosted = hosted;
        this.clients = clients;
        this.traffic = traffic;
    }

    /// Adopts the view that exists before the first change.
    void initialize(TopologyView current) {
        queueTracker.update(current);
        revision = current.revision();
    }

    /// Returns the topology revision that the dispatchers have seen. May be called from any thread.
    long revision() {
        return revision;
    }

    /// Returns the queues of a raft group.
    Collection<QueueView> queuesOf(int group) {
        return queueTracker.queuesInGroup(group);
    }

    /// Also reports visible revisions to the other nodes from now on. May be called from any
    /// thread.
    void setClusterTopology(ClusterWideTopology target) {
        clusterTopology = target;
        target.onVisibleLocally(revision);
    }

    /// Opens new queues before they become visible, so that every publish follows the queue's
    /// opening entry in the log.
    @Override
    public void beforeVisible(TopologyView next) {
        long created = queueTracker.createdCount();
        long deleted = queueTracker.deletedCount();
        diffs = queueTracker.update(next);
        traffic.add(TrafficCounters.Counter.QUEUES_CREATED, queueTracker.createdCount() - created);
        traffic.add(TrafficCounters.Counter.QUEUES_DELETED, queueTracker.deletedCount() - deleted);
        forEachHostedGroup(
                (dispatcher, diff) -> dispatcher.queues().onQueuesDeclared(diff.changed()));
    }

    @Override
    public void onVisible(TopologyView now) {
        clients.onTopologyChanged(now);
        traffic.pruneDeletedExchanges(
                (vhost, exchange) -> {
                    VhostView current = now.vhost(vhost);
                    return current != null && current.exchange(exchange) != null;
                });
        forEachHostedGroup(
                (dispatcher, diff) ->
                        dispatcher.queues().onTopologyChanged(diff.changed(), diff.deletedIds()));
        diffs = Map.of();
        revision = now.revision();
        ClusterWideTopology target = clusterTopology;
        if (target != null) {
            target.onVisibleLocally(now.revision());
        }
    }

    private void forEachHostedGroup(
            BiConsumer<QueueDispatcher, QueueDiffTracker.QueueDiff> action) {
        diffs.forEach(
                (group, diff) -> {
                    HostedQueueGroup hostedGroup = hosted.find(group);
                    if (hostedGroup != null) {
                        action.accept(hostedGroup.dispatcher(), diff);
                    }
                });
    }
}
