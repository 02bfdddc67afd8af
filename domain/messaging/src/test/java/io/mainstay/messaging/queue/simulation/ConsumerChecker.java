package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.kernel.group.SimHost;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.simulation.SimTopology.DeletionCause;
import io.mainstay.messaging.queue.simulation.SimTopology.Kind;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Tracks the consumers of each queue and their unacked messages, and checks these invariants:
///
/// - An unacked message has one owner at a time.
/// - With a single active consumer, the next consumer is served only after the previous one has
///   ended.
/// - A queue is deleted automatically only without consumers, and not before it expires. An
///   auto-delete queue is deleted once its last consumer has ended.
final class ConsumerChecker {

    /// The maximum round-trip time between a dispatcher and a client.
    static final long MAX_ROUND_TRIP_NANOS = 10_000_000;

    private static final long MS = 1_000_000;

    private final SimTopology topology;
    private final MessageChecker messageChecker;
    private final Map<Long, Set<SimSubscription>> byQueue = new HashMap<>();
    private final Map<MessageKey, Ownership> ownerships = new HashMap<>();

    /// The single active consumer that was served last, by queue.
    private final Map<Long, SimSubscription> lastServed = new HashMap<>();

    /// By queue; see [#consumerChanges].
    private final Map<Long, Integer> consumerChanges = new HashMap<>();

    private final Map<Long, Long> usedNanos = new HashMap<>();

    private record MessageKey(long queue, long sequence) {}

    /// @param owner a unique number per reader
    private record Ownership(long owner, int node, int term, long nanos) {}

    ConsumerChecker(SimTopology topology, MessageChecker messageChecker) {
        this.topology = topology;
        this.messageChecker = messageChecker;
    }

    /// Returns how often a consumer subscribed or unsubscribed, whether or not the leader knows.
    /// This is a count, not a time: two consumers may end in the same nanosecond, and only the
    /// second waits for the queue's deletion.
    int consumerChanges(long queue) {
        return consumerChanges.getOrDefault(queue, 0);
    }

    /// Records a use that the leader knows of: a declaration, a leader change, a subscribe or an
    /// unsubscribe.
    void onUsed(long queue, long nanos) {
        usedNanos.put(queue, nanos);
    }

    void onSubscribe(SimSubscription subscription) {
        long queue = subscription.queue().id();
        byQueue.computeIfAbsent(queue, id -> new LinkedHashSet<>()).add(subscription);
        consumerChanges.merge(queue, 1, Integer::sum);
    }

    void onUnsubscribe(SimSubscription subscription) {
        long queue = subscription.queue().id();
        of(queue).remove(subscription);
        consumerChanges.merge(queue, 1, Integer::sum);
    }

    /// Returns the open subscriptions. Some may belong to nodes that have stopped.
    Set<SimSubscription> of(long queue) {
        return byQueue.getOrDefault(queue, Set.of());
    }

    // --- unacked messages -----------------------------------------------------------------------

    void onDelivered(SimHost host, long owner, QueueView queue, long sequence) {
        Ownership fresh =
                new Ownership(owner, host.node(), host.leadingTerm(queue.group()), host.nanos());
        Ownership before = ownerships.put(new MessageKey(queue.id(), sequence), fresh);
        require(
                before == null
                        || before.node != fresh.node
                        || before.term != fresh.term
                        || fresh.nanos - before.nanos < MAX_ROUND_TRIP_NANOS,
                "%s, number %d: delivered while somebody else has it in hand since %d ms",
                queue.name(),
                sequence,
                before == null ? 0 : before.nanos / MS);
    }

    void onReleased(long owner, QueueView queue, long sequence) {
        MessageKey key = new MessageKey(queue.id(), sequence);
        Ownership ownership = ownerships.get(key);
        if (ownership != null && ownership.owner == owner) {
            ownerships.remove(key);
        }
    }

    /// Checks a delivery to a single active consumer.
    void onServed(SimSubscription now, int term) {
        SimSubscription before = lastServed.put(now.queue().id(), now);
        if (before == null || before == now) {
            return;
        }
        messageChecker.counts.activeConsumerChanges++;
        require(
                before.isClosed()
                        || before.host() != now.host()
                        || before.servedInTerm() != term
                        || now.host().nanos() - before.servedNanos() < MAX_ROUND_TRIP_NANOS,
                "%s: %s is served and %s has not ended",
                now.queue().name(),
                now,
                before);
    }

    // --- automatic queue deletion ---------------------------------------------------------------

    /// Returns the violation if this node deletes the queue now; `null` if there is none.
    @Nullable String checkDeletion(SimHost host, QueueView queue) {
        for (SimSubscription subscription : of(queue.id())) {
            if (subscription.host() == host
                    && !subscription.isClosed()
                    && subscription.isSubscribed()
                    && host.nanos() - subscription.subscribedNanos() > MAX_ROUND_TRIP_NANOS
                    && subscription.subscribedInTerm() == host.leadingTerm(queue.group())) {
                return "%s goes by itself while %s consumes".formatted(queue.name(), subscription);
            }
        }
        long unusedMs =
                (host.nanos() - usedNanos.getOrDefault(queue.id(), 0L) + MAX_ROUND_TRIP_NANOS) / MS;
        return topology.deletionCauseOf(queue.id()) == DeletionCause.EXPIRED
                        && unusedMs
                                < SimTopology.EXPIRES_MS - SimTopology.MAX_CLOCK_SKEW_MS * 7 / 10
                ? "%s was used %d ms ago and goes".formatted(queue.name(), unusedMs)
                : null;
    }

    /// Checks the state after a consumer's session has closed completely.
    ///
    /// @param others whether another consumer may have been active meanwhile
    void onClosed(SimSubscription subscription, boolean others) {
        QueueView queue = subscription.queue();
        require(
                others
                        || topology.deletionCauseOf(queue.id()) != DeletionCause.AUTO_DELETED
                        || topology.isDeleted(queue.id()),
                "%s has lost its last consumer and is there",
                queue.name());
    }

    /// Checks the consumers of queues whose deletion the node has known of for a while.
    void onQueuesDeleted(SimHost host, List<Long> queues, int group) {
        for (long queue : queues) {
            for (SimSubscription subscription : of(queue)) {
                require(
                        subscription.isClosed()
                                || subscription.host() != host
                                || !subscription.isSubscribed()
                                || subscription.subscribedInTerm() != host.leadingTerm(group),
                        "%s was not told that its queue is gone",
                        subscription);
            }
        }
    }

    /// Returns whether the queue has a single active consumer.
    boolean isSingleActive(QueueView queue) {
        return Objects.equals(topology.kindOf(queue.id()), Kind.SINGLE);
    }
}
