package io.mainstay.messaging.service;

import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.queue.remote.QueueStatsPage;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Caches the queue stats that other nodes report. They may be a few seconds old. Thread-safe.
final class RemoteQueueStatsCache {

    private final PeerRpc rpc;
    private final RpcMethod<Long, QueueStatsPage> rpcType;

    /// Stats by node, then by queue id. Each node's map is replaced as a whole.
    private final Map<Integer, Map<Long, QueueStats>> byNode = new ConcurrentHashMap<>();

    /// @param rpcType selects which stats are exchanged
    /// @param localStats supplies the stats that this node reports, by queue id
    RemoteQueueStatsCache(
            PeerRpc rpc,
            RpcMethod<Long, QueueStatsPage> rpcType,
            Supplier<SortedMap<Long, QueueStats>> localStats) {
        this.rpc = rpc;
        this.rpcType = rpcType;
        rpc.serve(
                rpcType,
                (node, afterId, done) -> done.accept(QueueStatsPage.of(localStats.get(), afterId)));
    }

    /// Polls all other nodes. Called every few seconds.
    void refresh() {
        byNode.keySet().retainAll(rpc.transport().others());
        rpc.transport().others().forEach(node -> fetchPage(node, -1, new TreeMap<>()));
    }

    private void fetchPage(int node, long afterId, SortedMap<Long, QueueStats> collected) {
        rpc.call(
                node,
                rpcType,
                afterId,
                response ->
                        response.ifPresent(
                                page -> {
                                    collected.putAll(page.byQueue());
                                    if (page.more()) {
                                        fetchPage(node, collected.lastKey(), collected);
                                    } else {
                                        byNode.put(node, collected);
                                    }
                                }));
    }

    /// Returns the queue's stats from every node that reported it.
    List<QueueStats> fromAllNodes(long queue) {
        return byNode.values().stream()
                .map(nodeStats -> nodeStats.get(queue))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Returns the queue's stats, or `null` if no node has reported it.
    @Nullable QueueStats find(long queue) {
        for (Map<Long, QueueStats> nodeStats : byNode.values()) {
            QueueStats stats = nodeStats.get(queue);
            if (stats != null) {
                return stats;
            }
        }
        return null;
    }
}
