package io.mainstay.messaging.service;

import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.remote.QueueStatsPage;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// Holds the latest stats of every queue. The dispatchers on this node report theirs after each
/// iteration; those of queues that other nodes lead are polled. Thread-safe.
final class QueueStatsRegistry {

    /// The maximum age of the stats of queues on other nodes.
    private static final Duration STATS_POLL_INTERVAL = Duration.ofSeconds(2);

    private record LocalStats(int group, QueueStats stats) {}

    private final HostedQueueGroups hosted;
    private final Supplier<TopologyView> topology;
    private final Map<Long, LocalStats> stats = new ConcurrentHashMap<>();
    private final MessageCountAccumulator messageCounts = new MessageCountAccumulator();
    private final StreamReaderStats streamReaderStats = new StreamReaderStats();

    /// The last stats that any leader reported. They outlast its leadership, so that a queue does not
    /// appear empty until its next leader reports.
    private final Map<Long, QueueStats> lastReported = new ConcurrentHashMap<>();

    QueueStatsRegistry(HostedQueueGroups hosted, Supplier<TopologyView> topology) {
        this.hosted = hosted;
        this.topology = topology;
    }

    /// Starts exchanging stats with the other nodes.
    void startClusterSync(PeerRpc rpc, ServiceRuntime runtime) {
        QueueStatsPoller leaders =
                new QueueStatsPoller(
                        rpc,
                        QueueStatsPage.LEADER_STATS,
                        this::leaderStats,
                        (_, reported) -> lastReported.putAll(reported));
        Runnable pollReaders = streamReaderStats.startClusterSync(rpc);
        runtime.every(
                STATS_POLL_INTERVAL,
                () -> {
                    if (!rpc.transport().others().isEmpty()) {
                        prune();
                    }
                    leaders.refresh();
                    pollReaders.run();
                });
    }

    /// Removes the stats of deleted queues, and retires those of queues that this node no longer leads.
    private void prune() {
        TopologyView view = topology.get();
        LongFunction<@Nullable QueueView> queues = lookupIn(view);
        lastReported.keySet().removeIf(id -> queues.apply(id) == null);
        streamReaderStats.removeIf(id -> topology.get().queue(id) == null);
        stats.forEach(
                (id, local) -> {
                    if (!hosted.isLeaderOf(local.group) && stats.remove(id, local)) {
                        lastReported.put(id, local.stats);
                    }
                });
    }

    /// Also finds the queues of delayed exchanges, which the view cannot look up by id.
    static LongFunction<@Nullable QueueView> lookupIn(TopologyView view) {
        Map<Long, QueueView> delayQueues = new HashMap<>();
        view.vhosts()
                .forEach(
                        vhost ->
                                vhost.delayQueues()
                                        .forEach(queue -> delayQueues.put(queue.id(), queue)));
        return id -> delayQueues.containsKey(id) ? delayQueues.get(id) : view.queue(id);
    }

    private SortedMap<Long, QueueStats> leaderStats() {
        SortedMap<Long, QueueStats> led = new TreeMap<>();
        stats.forEach(
                (id, local) -> {
                    if (hosted.isLeaderOf(local.group)) {
                        led.put(id, local.stats);
                    }
                });
        return led;
    }

    /// Returns a queue's latest stats, whichever node leads it.
    QueueStats statsOf(QueueView queue) {
        LocalStats local = stats.get(queue.id());
        QueueStats atLeader =
                local != null
                        ? local.stats
                        : lastReported.getOrDefault(queue.id(), QueueStats.NONE);
        return queue.type() == QueueView.Type.STREAM
                ? streamReaderStats.addTo(queue.id(), atLeader)
                : atLeader;
    }

    Map<QueueView.Type, MessageCounts> counts() {
        return messageCounts.snapshot();
    }

    void reportStats(QueueView queue, QueueStats now) {
        LocalStats before = stats.put(queue.id(), new LocalStats(queue.group(), now));
        messageCounts.add(queue.type(), now, before == null ? QueueStats.NONE : before.stats);
    }

    void reportReplicaStats(QueueView stream, QueueStats readers) {
        if (topology.get().queue(stream.id()) == null) {
            streamReaderStats.remove(stream.id());
        } else {
            messageCounts.add(stream.type(), readers, streamReaderStats.put(stream.id(), readers));
        }
    }

    void removeStats(long queue) {
        stats.remove(queue);
    }
}
