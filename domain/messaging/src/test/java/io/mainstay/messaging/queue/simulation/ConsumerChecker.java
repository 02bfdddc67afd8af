package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.kernel.group.SimHost;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.simulation.SimTopology.Kind;
import io.mainstay.messaging.queue.simulation.SimTopology.DeletionCause;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Who consumes from which queue and has what in hand; and what must hold of it.
///
/// - A message is in one hand at a time.
/// - Of the consumers of a queue with a single active one, the next is served when the one before has ended.
/// - A queue that goes by itself goes when nobody consumes, and not before its time; one that goes with its last consumer is gone when that has ended.
final class ConsumerChecker {

    /// What is on its way from a dispatcher to a client and back arrives within so long.
    static final long MAX_ROUND_TRIP_NANOS = 10_000_000;

    private static final long MS = 1_000_000;

    private final SimTopology topology;
    private final MessageChecker messageChecker;
    private final Map<Long, Set<SimSubscription>> byQueue = new HashMap<>();
    private final Map<MessageKey, Ownership> ownerships = new HashMap<>();

    /// By queue: who was served last of those that are served alone.
    private final Map<Long, SimSubscription> lastServed = new HashMap<>();

    /// By queue: see [#consumerChanges].
    private final Map<Long, Integer> consumerChanges = new HashMap<>();

    private final Map<Long, Long> usedNanos = new HashMap<>();

    private record MessageKey(long queue, long sequence) {}

    /// @param owner a number for each reader
    private record Ownership(long owner, int node, int term, long nanos) {}

    ConsumerChecker(SimTopology topology, MessageChecker messageChecker) {
        this.topology = topology;
        this.messageChecker = messageChecker;
    }

    /// How often somebody wanted to consume or did so no more, whether or not the leader knows. Counted, as two may end in the same nanosecond, and only the
    /// second one waits until the queue is gone.
    int consumerChanges(long queue) {
        return consumerChanges.getOrDefault(queue, 0);
    }

    /// Its leader knows that somebody declared it, leads it, begins or ends to consume.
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

    /// Those that began and have not ended; some may be of nodes that have.
    Set<SimSubscription> of(long queue) {
        return byQueue.getOrDefault(queue, Set.of());
    }

    // --- what is in hand -------------------------------------------------------------------------

    void onDelivered(SimHost host, long owner, QueueView queue, long sequence) {
        Ownership fresh = new Ownership(owner, host.node(), host.leadingTerm(queue.group()), host.nanos());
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

    /// A delivery to one of those who are served alone.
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

    // --- queues that go by themselves ------------------------------------------------------------

    /// What is wrong if that node deletes the queue now; `null` if nothing is.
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
                        && unusedMs < SimTopology.EXPIRES_MS - SimTopology.MAX_CLOCK_SKEW_MS * 7 / 10
                ? "%s was used %d ms ago and goes".formatted(queue.name(), unusedMs)
                : null;
    }

    /// A consumer's session is closed, everything that goes with it included.
    ///
    /// @param others whether somebody else may have consumed meanwhile
    void onClosed(SimSubscription subscription, boolean others) {
        QueueView queue = subscription.queue();
        require(
                others
                        || topology.deletionCauseOf(queue.id()) != DeletionCause.AUTO_DELETED
                        || topology.isDeleted(queue.id()),
                "%s has lost its last consumer and is there",
                queue.name());
    }

    /// The node knows for a while that these queues are gone.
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

    /// Whether that is a queue whose consumers are served alone.
    boolean isSingleActive(QueueView queue) {
        return Objects.equals(topology.kindOf(queue.id()), Kind.SINGLE);
    }
}
