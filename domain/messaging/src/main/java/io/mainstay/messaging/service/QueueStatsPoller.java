package io.mainstay.messaging.service;

import io.mainstay.kernel.rpc.PagedGather;
import io.mainstay.kernel.rpc.PagedGather.NodePages;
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

    private final PagedGather<Long, QueueStatsPage> gather;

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
        this.gather =
                new PagedGather<>(
                        rpc,
                        rpcType,
                        -1L,
                        pages ->
                                pages.getLast().more()
                                        ? pages.getLast().byQueue().lastKey()
                                        : null);
        rpc.serve(
                rpcType,
                (node, afterId, done) -> done.accept(QueueStatsPage.of(localStats.get(), afterId)));
    }

    /// Polls all other nodes. Called every few seconds.
    void refresh() {
        for (int node : gather.rpc().transport().others()) {
            var _ = gather.from(node).thenAccept(this::report);
        }
    }

    private void report(NodePages<QueueStatsPage> node) {
        Map<Long, QueueStats> stats = new TreeMap<>();
        if (node.isComplete()) {
            node.pages().forEach(page -> stats.putAll(page.byQueue()));
        }
        listener.accept(node.node(), stats);
    }
}
