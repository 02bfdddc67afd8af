package io.mainstay.messaging.service;

import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.queue.remote.QueueStatsPage;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/// Collects the stats of stream consumers that nodes serve from their local replicas. A stream's
/// leader does not know about these consumers. Thread-safe.
final class StreamReaderStats {

    /// By stream id.
    private final Map<Long, QueueStats> localStats = new ConcurrentHashMap<>();

    /// By node, then by stream id.
    private final Map<Integer, Map<Long, QueueStats>> remoteStats = new ConcurrentHashMap<>();

    /// Starts exchanging these stats with the other nodes.
    ///
    /// @return polls them; run it every few seconds
    Runnable startClusterSync(PeerRpc rpc) {
        QueueStatsPoller poller =
                new QueueStatsPoller(
                        rpc,
                        QueueStatsPage.REPLICA_READER_STATS,
                        () -> new TreeMap<>(localStats),
                        remoteStats::put);
        return () -> {
            remoteStats.keySet().retainAll(rpc.transport().others());
            poller.refresh();
        };
    }

    void removeIf(LongPredicate isDeleted) {
        localStats.keySet().removeIf(isDeleted::test);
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
        for (Map<Long, QueueStats> nodeStats : remoteStats.values()) {
            sum = add(sum, nodeStats.get(stream));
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
