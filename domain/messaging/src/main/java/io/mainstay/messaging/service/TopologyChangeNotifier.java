package io.mainstay.messaging.service;

import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.queue.leader.LeaderQueueRegistry;
import io.mainstay.messaging.service.HostedQueueGroups.HostedQueueGroup;
import io.mainstay.messaging.topology.state.TopologyMachine;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.Executor;

/// Notifies this node's dispatchers, client connections and counters of each new topology view.
/// Confined to its own thread, unless a method says otherwise, because it waits for data shards. `meta`
/// shares its apply thread with leases and sessions, which must not.
final class TopologyChangeNotifier implements TopologyMachine.Watcher {

    private final HostedQueueGroups hosted;
    private final ClientConnectionTracker clients;
    private final TrafficCounters traffic;
    private final TopologyViewPublisher publisher;
    private final QueueDiffTracker queueTracker = new QueueDiffTracker();

    private volatile long revision = -1;
    private volatile @Nullable ClusterWideTopology clusterTopology;

    TopologyChangeNotifier(
            HostedQueueGroups hosted,
            ClientConnectionTracker clients,
            TrafficCounters traffic,
            Executor thread) {
        this.publisher = new TopologyViewPublisher(thread);
        this.hosted = hosted;
        this.clients = clients;
        this.traffic = traffic;
    }

    @Override
    public TopologyMachine.Publisher publisher() {
        return publisher;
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

    /// Also reports visible revisions to the other nodes from now on. May be called from any
    /// thread.
    void setClusterTopology(ClusterWideTopology target) {
        clusterTopology = target;
        target.onVisibleLocally(revision);
    }

    /// Opens new queues before they become visible, so that every publish follows the queue's
    /// opening entry in the log. The apply threads of the affected groups are paused meanwhile, so a
    /// dispatcher never sees a view that disagrees with its queues.
    @Override
    public void aroundPublish(TopologyView next, Runnable publish) {
        long created = queueTracker.createdCount();
        long deleted = queueTracker.deletedCount();
        Map<Integer, QueueDiffTracker.QueueDiff> diffs = queueTracker.update(next);
        traffic.add(TrafficCounters.Counter.QUEUES_CREATED, queueTracker.createdCount() - created);
        traffic.add(TrafficCounters.Counter.QUEUES_DELETED, queueTracker.deletedCount() - deleted);
        publishPaused(diffs.entrySet().iterator(), publish);
        revision = next.revision();
        ClusterWideTopology target = clusterTopology;
        if (target != null) {
            target.onVisibleLocally(next.revision());
        }
    }

    private void publishPaused(
            Iterator<Map.Entry<Integer, QueueDiffTracker.QueueDiff>> diffs, Runnable publish) {
        while (diffs.hasNext()) {
            var entry = diffs.next();
            HostedQueueGroup affected = hosted.find(entry.getKey());
            if (affected != null) {
                LeaderQueueRegistry queues = affected.dispatcher().queues();
                QueueDiffTracker.QueueDiff diff = entry.getValue();
                affected.group()
                        .runWithApplyPaused(
                                () -> {
                                    runOrFence(
                                            affected,
                                            () -> queues.onQueuesDeclared(diff.changed()));
                                    publishPaused(diffs, publish);
                                    runOrFence(
                                            affected,
                                            () ->
                                                    queues.onTopologyChanged(
                                                            diff.changed(), diff.deletedIds()));
                                });
                return;
            }
        }
        publish.run();
    }

    private static void runOrFence(HostedQueueGroup affected, Runnable change) {
        try {
            change.run();
        } catch (RuntimeException | Error e) {
            affected.group().fence("applying a change of the topology", e);
        }
    }

    @Override
    public void onVisible(TopologyView now) {
        clients.onTopologyChanged(now);
        traffic.pruneDeletedExchanges(
                (vhost, exchange) -> {
                    VhostView current = now.vhost(vhost);
                    return current != null && current.exchange(exchange) != null;
                });
    }
}
