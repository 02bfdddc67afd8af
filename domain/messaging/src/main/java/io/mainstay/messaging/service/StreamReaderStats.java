package io.mainstay.messaging.service;

import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.queue.remote.QueueStatsPage;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Collects the stats of stream consumers that nodes serve from their local replicas. A stream's
/// leader does not know about these consumers. Thread-safe.
final class StreamReaderStats {

    /// By stream id.
    private final Map<Long, QueueStats> localStats = new ConcurrentHashMap<>();

    private volatile @Nullable RemoteQueueStatsCache remoteStats;

    /// Starts exchanging these stats with the other nodes.
    ///
    /// @return the cache, which the caller must [refresh][RemoteQueueStatsCache#refresh] every few
    ///     seconds
    RemoteQueueStatsCache startClusterSync(PeerRpc rpc) {
        RemoteQueueStatsCache remote =
                new RemoteQueueStatsCache(
                        rpc, QueueStatsPage.REPLICA_READER_STATS, () -> new TreeMap<>(localStats));
        remoteStats = remote;
        return remote;
    }

    /// @return the previous stats
    QueueStats put(long stream, QueueStats readers) {
        QueueStats before = localStats.put(stream, readers);
        return before == null ? QueueStats.NONE : before;
    }

    /// Removes the stats of a deleted stream.
    void remove(long stream) {
        localStats.remove(stream);
    }

    /// @param leaderStats the stream's stats as reported by its leader
    QueueStats addTo(long stream, QueueStats leaderStats) {
        QueueStats sum = add(leaderStats, localStats.get(stream));
        RemoteQueueStatsCache remote = remoteStats;
        if (remote != null) {
            for (QueueStats nodeStats : remote.fromAllNodes(stream)) {
                sum = add(sum, nodeStats);
            }
        }
        return sum;
    }

    private static QueueStats add(QueueStats base, @Nullable QueueStats readers) {
        return readers == null
                ? base
                : new QueueStats(
                        base.ready(),
                        base.unacked(),
                        base.bytes(),
                        base.consumers() + readers.consumers(),
                        base.end(),
                        base.published(),
                        base.delivered() + readers.delivered(),
                        base.acked() + readers.acked(),
                        base.redelivered(),
                        base.duplicates(),
                        base.details());
    }
}
