package io.mainstay.messaging.service;

import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.queue.remote.QueueStatsPage;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Holds the latest stats of every queue. The dispatchers on this node report theirs after each
/// iteration; those of queues that other nodes lead are polled. Thread-safe.
final class QueueStatsRegistry implements AutoCloseable {

    /// The maximum age of the stats of queues on other nodes.
    private static final Duration STATS_POLL_INTERVAL = Duration.ofSeconds(2);

    private final HostedQueueGroups hosted;
    private final Supplier<TopologyView> topology;
    private final Map<Long, QueueStats> stats = new ConcurrentHashMap<>();
    private final MessageCountAccumulator messageCounts = new MessageCountAccumulator();
    private final StreamReaderStats streamReaderStats = new StreamReaderStats();
    private volatile @Nullable RemoteQueueStatsCache remoteStats;
    private Threads.@Nullable Handle statsTicker;

    QueueStatsRegistry(HostedQueueGroups hosted, Supplier<TopologyView> topology) {
        this.hosted = hosted;
        this.topology = topology;
    }

    /// Starts exchanging stats with the other nodes.
    void startClusterSync(PeerRpc rpc, Threads threads) {
        RemoteQueueStatsCache queueStats =
                new RemoteQueueStatsCache(rpc, QueueStatsPage.LEADER_STATS, this::leaderStats);
        remoteStats = queueStats;
        RemoteQueueStatsCache readerStats = streamReaderStats.startClusterSync(rpc);
        statsTicker =
                threads.every(
                        "mainstay-remote-stats",
                        STATS_POLL_INTERVAL,
                        () -> {
                            queueStats.refresh();
                            readerStats.refresh();
                        });
    }

    private SortedMap<Long, QueueStats> leaderStats() {
        SortedMap<Long, QueueStats> local = new TreeMap<>();
        TopologyView view = topology.get();
        stats.forEach(
                (id, current) -> {
                    QueueView queue = view.queue(id);
                    if (queue != null && hosted.isLeaderOf(queue.group())) {
                        local.put(id, current);
                    }
                });
        // The queues of delayed exchanges cannot be looked up by id.
        for (VhostView vhost : view.vhosts()) {
            for (QueueView queue : vhost.delayQueues()) {
                if (hosted.isLeaderOf(queue.group())) {
                    local.put(queue.id(), stats.getOrDefault(queue.id(), QueueStats.NONE));
                }
            }
        }
        return local;
    }

    /// Returns a queue's latest stats, whichever node leads it.
    QueueStats statsOf(QueueView queue) {
        RemoteQueueStatsCache remote = hosted.isLeaderOf(queue.group()) ? null : remoteStats;
        QueueStats reported = remote == null ? null : remote.find(queue.id());
        QueueStats atLeader =
                reported == null ? stats.getOrDefault(queue.id(), QueueStats.NONE) : reported;
        return queue.type() == QueueView.Type.STREAM
                ? streamReaderStats.addTo(queue.id(), atLeader)
                : atLeader;
    }

    Map<QueueView.Type, MessageCounts> counts() {
        return messageCounts.snapshot();
    }

    void reportStats(QueueView queue, QueueStats now) {
        QueueStats before = stats.put(queue.id(), now);
        messageCounts.add(queue.type(), now, before == null ? QueueStats.NONE : before);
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

    @Override
    public void close() {
        if (statsTicker != null) {
            statsTicker.close();
        }
    }
}
