package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueView;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Checks that failovers are transparent to the clients of a [SimRemoteNode]:
///
/// - An unacked message is not delivered to another consumer while the connection is up.
/// - Every redelivery is marked. An acked message may be redelivered if the leader fails before
///   logging the ack.
/// - A single active consumer receives messages in order, marked or not.
/// - At most one transaction acks a message, and it fails only if another consumer got that too.
final class RemoteClientChecker {

    private final SimTopology topology;
    private final Map<MessageKey, Ownership> ownerships = new HashMap<>();

    /// The last sequence delivered for the first time, by single-active-consumer queue.
    private final Map<Long, Long> latest = new HashMap<>();

    private final Map<MessageKey, Integer> deliveryCounts = new HashMap<>();
    private final Set<MessageKey> committed = new HashSet<>();

    private record MessageKey(long queue, long sequence) {}

    /// @param owner `null` if the message was requeued
    private record Ownership(@Nullable SimRemoteSubscription owner, boolean settled) {}

    RemoteClientChecker(SimTopology topology) {
        this.topology = topology;
    }

    void onDelivered(SimRemoteSubscription to, QueueView queue, Delivery delivery) {
        long sequence = delivery.sequence();
        countDelivery(queue, sequence);
        Ownership before =
                ownerships.put(new MessageKey(queue.id(), sequence), new Ownership(to, false));
        if (before == null) {
            if (topology.kindOf(queue.id()) == SimTopology.Kind.FAR_SINGLE) {
                Long last = latest.put(queue.id(), sequence);
                require(
                        last == null || last < sequence,
                        "%s: number %d comes first after %s",
                        queue.name(),
                        sequence,
                        last);
            }
            return;
        }
        require(
                delivery.redelivered(),
                "%s, number %d: comes to %s again and is not marked",
                queue.name(),
                sequence,
                to);
        SimRemoteSubscription owner = before.owner;
        require(
                owner == null
                        || before.settled
                        || owner.isClosed()
                        || owner.node().wasRecentlyDisconnected()
                        || to.node().wasRecentlyDisconnected(),
                "%s, number %d: comes to %s, and %s has it in hand",
                queue.name(),
                sequence,
                to,
                owner);
    }

    void countDelivery(QueueView queue, long sequence) {
        deliveryCounts.merge(new MessageKey(queue.id(), sequence), 1, Integer::sum);
    }

    void onCommitCompleted(QueueView queue, long sequence, boolean succeeded) {
        MessageKey acked = new MessageKey(queue.id(), sequence);
        if (succeeded) {
            require(committed.add(acked), "two transactions have acked %s", acked);
        } else {
            require(deliveryCounts.get(acked) > 1, "the only consumer of %s cannot commit", acked);
        }
    }

    void onAcked(SimRemoteSubscription by, QueueView queue, long sequence) {
        ownerships.put(new MessageKey(queue.id(), sequence), new Ownership(by, true));
    }

    void onRequeued(QueueView queue, long sequence) {
        ownerships.put(new MessageKey(queue.id(), sequence), new Ownership(null, false));
    }
}
