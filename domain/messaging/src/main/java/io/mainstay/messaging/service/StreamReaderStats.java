package io.mainstay.messaging.service;

import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.queue.remote.QueueStatsPage;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Numbers of readers that nodes serve from their own copies of streams, of which the nodes that lead these know nothing. Thread-safe.
final class StreamReaderStats {

    /// By stream.
    private final Map<Long, QueueStats> localStats = new ConcurrentHashMap<>();

    private volatile @Nullable RemoteQueueStatsCache remoteStats;

    /// Knows those of other nodes from here on, and tells them its own.
    ///
    /// @return to be [refreshed][RemoteQueueStatsCache#refresh] every some seconds
    RemoteQueueStatsCache startClusterSync(PeerRpc rpc) {
        RemoteQueueStatsCache remote = new RemoteQueueStatsCache(rpc, QueueStatsPage.REPLICA_READER_STATS, () -> new TreeMap<>(localStats));
        remoteStats = remote;
        return remote;
    }

    /// @return what they were before
    QueueStats put(long stream, QueueStats readers) {
        QueueStats before = localStats.put(stream, readers);
        return before == null ? QueueStats.NONE : before;
    }

    /// It is deleted.
    void remove(long stream) {
        localStats.remove(stream);
    }

    /// @param leaderStats numbers of the stream as its leader has them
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
