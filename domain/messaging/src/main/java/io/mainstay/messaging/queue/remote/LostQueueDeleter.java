package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Deletes the exclusive and non-durable queues of an unreachable node once they miss a message.
/// Publishers then continue, and a consumer that is still alive is cancelled instead of having a gap.
///
/// A node that is itself isolated deletes nothing, because its request could commit after the
/// partition has healed. Thread-safe.
final class LostQueueDeleter {
    /// How long the queue's node must be unreachable while the topology's leader is reachable. One
    /// that may be alive gets [longer][QueueClusterView#mayDeleteLostQueue].
    static final long NODE_LOST_TIMEOUT_MS = 3_000;

    private static final long RELEASE_TIMEOUT_MS = 15_000;

    private final QueueClusterView cluster;
    private final LongSupplier nowMs;
    private final Set<Long> deleting = ConcurrentHashMap.newKeySet();
    private volatile long suspendedUntilMs = Long.MIN_VALUE;

    LostQueueDeleter(QueueClusterView cluster, LongSupplier nowMs) {
        this.cluster = cluster;
        this.nowMs = nowMs;
    }

    /// Call it every few milliseconds while any channel waits for a leader.
    void tick() {
        if (!cluster.canChangeTopology()) {
            suspend();
        }
    }

    private void suspend() {
        suspendedUntilMs = nowMs.getAsLong() + NODE_LOST_TIMEOUT_MS;
    }

    /// Whether the queues of a raft group that has had no leader for `waitedMs` may be deleted.
    boolean isLost(int group, long waitedMs) {
        return GroupKind.SCRATCH.has(group)
                && waitedMs >= NODE_LOST_TIMEOUT_MS
                && nowMs.getAsLong() >= suspendedUntilMs
                && !cluster.isReachable(GroupKind.ownerNode(group));
    }

    /// Starts to delete those of the queues that exist, and returns whether there are none.
    boolean delete(Set<Long> queues) {
        List<Long> existing = queues.stream().filter(cluster::hasQueue).toList();
        for (long queue : existing) {
            if (cluster.mayDeleteLostQueue(queue)) {
                startDeletion(queue);
            }
        }
        return existing.isEmpty();
    }

    /// Starts to delete an exclusive queue that another connection has asked for, once its owner's node
    /// is lost. Returns whether the request need not wait any longer.
    boolean release(long queue, int group, long waitedMs) {
        int node = GroupKind.ownerNode(group);
        if (!GroupKind.SCRATCH.has(group)
                || !cluster.hasQueue(queue)
                || cluster.isReachable(node)
                || waitedMs >= RELEASE_TIMEOUT_MS) {
            return true;
        }
        tick();
        if (isLost(group, waitedMs) && cluster.hasLostClients(node)) {
            startDeletion(queue);
        }
        return false;
    }

    private void startDeletion(long queue) {
        if (deleting.add(queue)) {
            cluster.deleteLostQueue(
                    queue,
                    isGone -> {
                        if (!isGone) {
                            suspend();
                        }
                        deleting.remove(queue);
                    });
        }
    }

    /// Returns the queues that may miss a message if the proposal is dropped.
    Set<Long> targetsOf(int group, Proposal proposal) {
        Set<Long> queues = new TreeSet<>();
        ByteBuffer commands = proposal.commands();
        int at = 0;
        while (at < commands.limit()) {
            int bytes = commands.getInt(at);
            at += Proposal.COMMAND_HEADER_BYTES;
            addTargets(
                    group,
                    QueueCommandCodec.decode(
                            QueueCommandCodec.VERSION, commands.slice(at, bytes), 0),
                    queues);
            at += bytes;
        }
        return queues;
    }

    private void addTargets(int group, QueueCommand command, Set<Long> queues) {
        switch (command) {
            case QueueCommand.Publish publish -> addTargets(publish.targets(), queues);
            case QueueCommand.PublishChunked publish -> addTargets(publish.targets(), queues);
            case QueueCommand.Once once -> addTargets(group, once.publish(), queues);
            case QueueCommand.Handoff handoff -> addTargets(group, handoff.publish(), queues);
            case QueueCommand.Chunk _, QueueCommand.ForgetDecision _ -> {}
            case QueueCommand.Resolve(var _, boolean commits) when !commits -> {}
            // The decision of a transaction does not name its queues.
            default -> queues.addAll(cluster.queuesOf(group));
        }
    }

    /// @param targets pairs of queue id and priority
    static void addTargets(long[] targets, Set<Long> queues) {
        for (int i = 0; i < targets.length; i += 2) {
            queues.add(targets[i]);
        }
    }
}
