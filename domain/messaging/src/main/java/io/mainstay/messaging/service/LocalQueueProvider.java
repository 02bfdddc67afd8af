package io.mainstay.messaging.service;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.ingress.QueueCommandLog;
import io.mainstay.messaging.queue.leader.LocalQueueSession;
import io.mainstay.messaging.queue.remote.RemoteDeliveryBudget;
import io.mainstay.messaging.queue.remote.ServedSessionManager;
import io.mainstay.messaging.service.HostedQueueGroups.HostedQueueGroup;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Provides this node's queues to the sessions of other nodes.
///
/// @param topology supplies the view that readers currently see
record LocalQueueProvider(
        HostedQueueGroups hosted,
        TopologyChangeNotifier topologyNotifier,
        Supplier<TopologyView> topology,
        MemoryTree memory,
        MessagingClusterView nodes)
        implements ServedSessionManager.Backend {

    @Override
    public boolean isLeader(int group) {
        return hosted.isLeaderOf(group);
    }

    @Override
    public boolean knowsQueues(int group, long newestQueue, long since) {
        HostedQueueGroup hostedGroup = hosted.find(group);
        return hostedGroup != null
                && (newestQueue <= hostedGroup.dispatcher().queues().newestQueue()
                        || since <= topologyNotifier.revision());
    }

    @Override
    public LocalQueueSession openLocalSession(int group, Executor executor) {
        HostedQueueGroup hostedGroup = hosted.get(group);
        return LocalQueueSession.resumable(
                hostedGroup.leaderIngress(), hostedGroup.dispatcher(), executor);
    }

    @Override
    public QueueCommandLog log(int group) {
        return hosted.get(group).leaderIngress().log();
    }

    @Override
    public @Nullable QueueView queue(long id) {
        return topology.get().queue(id);
    }

    @Override
    public boolean isDown(int node) {
        return nodes.silentMs().applyAsLong(node) == Long.MAX_VALUE;
    }

    @Override
    public RemoteDeliveryBudget deliveryBudget() {
        return RemoteDeliveryBudget.of(memory);
    }
}
