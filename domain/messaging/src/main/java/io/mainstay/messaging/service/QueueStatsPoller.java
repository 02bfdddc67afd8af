package io.mainstay.messaging.service;

import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.queue.remote.QueueStatsPage;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Polls the queue stats of the other nodes, and serves those of this node. Thread-safe.
final class QueueStatsPoller {

    private final PeerRpc rpc;
    private final RpcMethod<Long, QueueStatsPage> rpcType;

    private final BiConsumer<Integer, Map<Long, QueueStats>> listener;

    /// @param rpcType selects which stats are exchanged
    /// @param localStats supplies the stats that this node reports, by queue id
    /// @param listener receives each node's id and stats; no stats if the node does not respond
    QueueStatsPoller(
            PeerRpc rpc,
            RpcMethod<Long, QueueStatsPage> rpcType,
            Supplier<SortedMap<Long, QueueStats>> localStats,
            BiConsumer<Integer, Map<Long, QueueStats>> listener) {
        this.listener = listener;
        this.rpc = rpc;
        this.rpcType = rpcType;
        rpc.serve(
                rpcType,
                (node, afterId, done) -> done.accept(QueueStatsPage.of(localStats.get(), afterId)));
    }

    /// Polls all other nodes. Called every few seconds.
    void refresh() {
        rpc.transport().others().forEach(node -> fetchPage(node, -1, new TreeMap<>()));
    }

    private void fetchPage(int node, long afterId, SortedMap<Long, QueueStats> collected) {
        rpc.call(
                node,
                rpcType,
                afterId,
                response -> {
                    if (response.isEmpty()) {
                        listener.accept(node, Map.of());
                        return;
                    }
                    collected.putAll(response.get().byQueue());
                    if (response.get().more()) {
                        fetchPage(node, collected.lastKey(), collected);
                    } else {
                        listener.accept(node, collected);
                    }
                });
    }
}
