package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.tier.RemoteReadException;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.MessageSpan;
import io.mainstay.messaging.api.MessageSpan.Outcome;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.RoutedMessage;
import io.mainstay.messaging.api.TailQueues;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.DeadLetterReason;
import io.mainstay.messaging.message.DeathHeaders;
import io.mainstay.messaging.message.DelayHeader;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.ingress.HandoffSource;
import io.mainstay.messaging.queue.ingress.RepublishedMessage;
import io.mainstay.messaging.queue.state.OverflowedMessages;
import io.mainstay.messaging.queue.state.QueueEntry;
import io.mainstay.messaging.queue.state.QueueState;
import io.mainstay.messaging.queue.state.RejectedMessage;
import io.mainstay.platform.DiscardReason;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Publishes a queue's dead letters to its dead letter exchange. A message is settled in its queue
/// only after the dead letter is durable. After a crash in between, the next leader repeats the
/// handoff, which the targets deduplicate; see [HandoffPublisher]. Apply thread only.
final class DeadLetterPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterPublisher.class);

    /// The maximum number of dead letters in progress. At the limit, expired and overflowing
    /// messages stay in their queue, and the dead letters of consumer rejects wait to be published.
    private static final int MAX_PENDING = 1_024;

    /// The maximum number of rejected publishes that wait in memory, because the state machine has
    /// not kept them. Further ones are dropped; their publishers already know of the rejection.
    private static final int MAX_REJECTED = 65_536;

    private static final int READ_BYTES = 256 << 10;

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final ArrayDeque<PendingDeadLetter> waiting = new ArrayDeque<>();
    final UnroutedDeadLetters unrouted;
    private int inFlight;
    private boolean loading;

    /// Whether the last read failed in the object store.
    private boolean stalled;

    /// The dead letters in flight that have an original to settle.
    private int originalsInFlight;

    private long lastSettled = ReadyMessages.NONE;

    private @Nullable Deletion deletion;

    /// Set while the state machine has rejected publishes from `nextRejected` on.
    private @Nullable OverflowedMessages rejectedBacklog;

    private long nextRejected = MessageSequence.FIRST_REJECTED;

    /// @param state stays in the state machine, with the messages' bytes, until `done` has run
    private record Deletion(QueueState state, int leadershipEpoch, Runnable done) {}

    /// @param rejected the message, if the queue rejected the publish without keeping it
    /// @param hasJmsFallback see [io.mainstay.messaging.api.QueueSession.Settlement#REJECT_JMS]
    private record PendingDeadLetter(
            long sequence,
            DeadLetterReason reason,
            @Nullable RejectedMessage rejected,
            boolean hasJmsFallback) {

        PendingDeadLetter(
                long sequence, DeadLetterReason reason, @Nullable RejectedMessage rejected) {
            this(sequence, reason, rejected, false);
        }
    }

    DeadLetterPublisher(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.unrouted =
                new UnroutedDeadLetters(
                        dispatcher,
                        queue,
                        (sequence, reason) -> {
                            queue.deletionBarrier.add(sequence);
                            add(sequence, reason, false);
                        });
    }

    boolean isFull() {
        return waiting.size() + inFlight >= MAX_PENDING || unrouted.isFull();
    }

    /// Whether the log has the settlement of every message whose dead letter was published.
    boolean isDrained() {
        return originalsInFlight == 0
                && (lastSettled == ReadyMessages.NONE || !queue.contains(lastSettled));
    }

    /// A rejected publish never waits for a [RepublishPause]: the next leader would not know of it.
    private boolean isPaused(PendingDeadLetter item) {
        return item.rejected == null && deletion == null && dispatcher.isRepublishPaused();
    }

    private @Nullable PendingDeadLetter nextDue() {
        for (PendingDeadLetter item : waiting) {
            if (!isPaused(item)) {
                return item;
            }
        }
        return null;
    }

    private void countInFlight(PendingDeadLetter item, int change) {
        inFlight += change;
        originalsInFlight += item.rejected == null ? change : 0;
    }

    void add(long sequence, DeadLetterReason reason, boolean hasJmsFallback) {
        waiting.add(new PendingDeadLetter(sequence, reason, null, hasJmsFallback));
        if (!dispatcher.isRepublishPaused()) {
            drain();
        }
    }

    /// Dead-letters a publish that the full queue rejected.
    void add(RejectedMessage message) {
        if (waiting.size() < MAX_REJECTED) {
            waiting.add(
                    new PendingDeadLetter(
                            ReadyMessages.NONE, DeadLetterReason.MAX_LENGTH, message));
            drain();
        }
    }

    /// Dead-letters the rejected publishes that the state machine has kept.
    void onApplied(OverflowedMessages overflowed) {
        if (overflowed.nextRejected(nextRejected) >= 0) {
            rejectedBacklog = overflowed;
            drain();
        }
    }

    /// Leaves half of the capacity to expired messages.
    private void takeRejected() {
        while (rejectedBacklog != null && waiting.size() + inFlight < MAX_PENDING / 2) {
            long sequence = rejectedBacklog.nextRejected(nextRejected);
            if (sequence < 0) {
                rejectedBacklog = null;
            } else {
                nextRejected = sequence + 1;
                waiting.add(new PendingDeadLetter(sequence, DeadLetterReason.MAX_LENGTH, null));
            }
        }
    }

    /// Removes the evicted messages if one cannot be read, and returns their sequences. A lost object would otherwise block all later dead letters.
    List<Long> removeStalled() {
        if (!stalled) {
            return List.of();
        }
        stalled = false;
        List<Long> removed =
                waiting.stream().filter(this::isRemote).map(PendingDeadLetter::sequence).toList();
        waiting.removeIf(this::isRemote);
        return removed;
    }

    private boolean isRemote(PendingDeadLetter item) {
        if (item.rejected != null) {
            return false;
        }
        QueueEntry entry = entry(item.sequence);
        MessageLoader loader = dispatcher.messageLoader();
        return loader.isRemote(queue.view.id(), entry, loader.chunksOf(entry));
    }

    /// Continues after the queue's deletion, because its consumers have rejected these messages
    /// before that. Call before the queue is closed.
    ///
    /// @param done runs when all dead letters are published, unless the leadership ends first
    void onQueueDeleted(QueueState state, Runnable done) {
        deletion = new Deletion(state, dispatcher.leadershipEpoch(), done);
        drain();
    }

    private boolean isStopped() {
        return deletion == null
                ? queue.isClosed()
                : deletion.leadershipEpoch != dispatcher.leadershipEpoch();
    }

    private QueueEntry entry(long sequence) {
        return deletion == null
                ? queue.entry(sequence)
                : deletion.state.levelOf(sequence).entry(MessageSequence.number(sequence));
    }

    void drain() {
        if (isStopped()) {
            waiting.clear();
            rejectedBacklog = null;
            return;
        }
        takeRejected();
        while (!loading && inFlight < MAX_PENDING && nextDue() instanceof PendingDeadLetter next) {
            RejectedMessage rejected = next.rejected;
            QueueEntry entry = rejected == null ? entry(next.sequence) : rejected.entry();
            ByteBuffer bytes = dispatcher.messageLoader().cached(entry);
            if (bytes == null) {
                loading = true;
                long[] chunks =
                        rejected == null
                                ? dispatcher.messageLoader().chunksOf(entry)
                                : rejected.chunks();
                Map<PendingDeadLetter, QueueEntry> following = followingOf(next);
                dispatcher
                        .messageLoader()
                        .executeRead(isRemote(next), () -> load(next, entry, chunks, following));
                return;
            }
            waiting.remove(next);
            publish(next, new StoredMessage(bytes));
        }
        if (rejectedBacklog != null && waiting.isEmpty() && inFlight == 0) {
            // These dead letters had no target, so no outcome triggers the next ones.
            dispatcher.submit(this::drain, queue);
        } else if (deletion instanceof Deletion completed
                && waiting.isEmpty()
                && inFlight == 0
                && !loading) {
            deletion = null;
            completed.done.run();
        }
    }

    /// Returns the small local messages that are read together with the first.
    private Map<PendingDeadLetter, QueueEntry> followingOf(PendingDeadLetter first) {
        Map<PendingDeadLetter, QueueEntry> following = new LinkedHashMap<>();
        long bytes = 0;
        for (PendingDeadLetter item : waiting) {
            if (item.rejected != null || following.size() >= MAX_PENDING - inFlight) {
                break;
            }
            QueueEntry entry = entry(item.sequence);
            bytes += entry.bytes();
            if (entry.isChunked() || bytes > READ_BYTES || isRemote(item)) {
                break;
            }
            following.put(item, entry);
        }
        following.remove(first);
        return following;
    }

    /// Stops at a failure, which is handled when that message is the first. Reader thread only.
    private void loadInto(
            Map<PendingDeadLetter, ByteBuffer> loaded, Map<PendingDeadLetter, QueueEntry> entries) {
        try {
            for (var each : entries.entrySet()) {
                loaded.put(
                        each.getKey(),
                        dispatcher
                                .messageLoader()
                                .load(queue.view.id(), each.getValue(), DeliveryOwner.NONE));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot read ahead in {}", queue.displayName(), e);
        }
    }

    /// Reader thread only.
    private void load(
            PendingDeadLetter next,
            QueueEntry entry,
            long[] chunks,
            Map<PendingDeadLetter, QueueEntry> following) {
        try {
            ByteBuffer bytes =
                    next.rejected == null
                            ? dispatcher.messageLoader().load(queue.view.id(), entry, chunks)
                            : dispatcher.messageLoader().load(entry, chunks);
            Map<PendingDeadLetter, ByteBuffer> loaded = new HashMap<>();
            loaded.put(next, bytes);
            loadInto(loaded, following);
            dispatcher.submit(() -> onLoaded(loaded), queue);
        } catch (RemoteReadException e) {
            Runnable retry =
                    () -> {
                        stalled = true;
                        loading = false;
                        if (deletion != null) {
                            // As in a purge, a lost object must not keep the queue's data forever.
                            removeStalled();
                        }
                        drain();
                    };
            dispatcher.submit(() -> dispatcher.retryLater(retry, queue), queue);
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "Queue '{}' in vhost '{}': cannot read message {} to dead-letter it; it remains until the queue is purged or deleted: {}",
                    queue.view.name(),
                    queue.view.vhost(),
                    next.sequence,
                    e.toString());
            dispatcher.submit(
                    () -> {
                        waiting.remove(next);
                        loading = false;
                        if (next.rejected == null) {
                            queue.markUnreadable(next.sequence);
                        }
                        drain();
                    },
                    queue);
        }
    }

    private void onLoaded(Map<PendingDeadLetter, ByteBuffer> loaded) {
        stalled = false;
        loading = false;
        while (!isStopped()
                && nextDue() instanceof PendingDeadLetter next
                && loaded.remove(next) instanceof ByteBuffer bytes) {
            waiting.remove(next);
            publish(next, new StoredMessage(bytes));
        }
        drain();
    }

    private void publish(PendingDeadLetter item, StoredMessage message) {
        countInFlight(item, 1);
        Set<QueueView> targets = new LinkedHashSet<>();
        TopologyView topology = dispatcher.context().topologyView();
        RepublishedMessage deadLetter =
                buildDeadLetter(item, queue.annotations.applyTo(item.sequence, message), targets);
        if (targets.isEmpty()
                && item.hasJmsFallback
                && deadLetter.persistent()
                && deletion == null
                && lacksJmsDeadLetterQueue()) {
            // The next reject creates the queue again.
            countInFlight(item, -1);
            queue.requeuer.release(item.sequence, false);
            dispatcher.markDirty(queue);
            return;
        }
        boolean hasExchange = queue.view.settings().deadLetterExchange() != null;
        if (targets.isEmpty()
                && hasExchange
                && item.rejected == null
                && deletion == null
                && DeadLetterStrategy.of(queue.view, topology)
                        == DeadLetterStrategy.AT_LEAST_ONCE) {
            countInFlight(item, -1);
            unrouted.add(item.sequence, item.reason, topology.revision());
            dispatcher.markDirty(queue);
            return;
        }
        MessageSpanFactory traces = dispatcher.context().tracer();
        MessageSpan span =
                traces == null
                        ? null
                        : traces.startDeadLetter(queue.view, message, item.reason.headerValue());
        if (span != null) {
            span.recordQueueCount(targets.size());
        }
        if (targets.isEmpty()) {
            endSpan(span, Outcome.DROPPED);
            if (hasExchange) {
                queue.recordDiscard(DiscardReason.DEAD_LETTER_UNROUTABLE, 1);
            } else {
                queue.recordDrop(item.reason);
            }
            onDeadLettered(item);
            return;
        }
        HandoffSource source =
                item.rejected == null
                        ? new HandoffSource(queue.view, item.sequence, item.reason.number())
                        : null;
        dispatcher
                .handoffs()
                .publish(
                        source,
                        deadLetter,
                        List.copyOf(targets),
                        (sequence, outcome) -> {
                            if (outcome == PublishOutcome.FAILED) {
                                if (span != null) {
                                    span.fail(
                                            "UNCONFIRMED",
                                            "The dead letter was not confirmed and will be retried");
                                }
                                dispatcher.retryLater(
                                        () -> {
                                            countInFlight(item, -1);
                                            waiting.addFirst(item);
                                            drain();
                                        },
                                        queue);
                            } else {
                                // A full queue rejects only a dead letter without a handoff id.
                                if (outcome != PublishOutcome.CONFIRMED) {
                                    queue.recordDiscard(DiscardReason.DEAD_LETTER_TARGET_FULL, 1);
                                }
                                endSpan(
                                        span,
                                        outcome == PublishOutcome.CONFIRMED
                                                ? Outcome.DEAD_LETTERED
                                                : Outcome.DROPPED);
                                onDeadLettered(item);
                                drain();
                            }
                        });
    }

    private static void endSpan(@Nullable MessageSpan span, Outcome outcome) {
        if (span != null) {
            span.end(outcome);
        }
    }

    private void onDeadLettered(PendingDeadLetter item) {
        countInFlight(item, -1);
        if (item.rejected == null) {
            lastSettled = item.sequence;
            queue.onDeadLettered(item.sequence);
        }
        dispatcher.markDirty(queue);
    }

    private RepublishedMessage buildDeadLetter(
            PendingDeadLetter item, StoredMessage message, Set<QueueView> targets) {
        MessageProperties properties = properties(message);
        FieldTable headers = properties.headers().without(MessageHeaders.UNFAILED_RETURNS);
        List<String> keys = new ArrayList<>();
        keys.add(message.routingKey());
        keys.addAll(DeathHeaders.extraRoutingKeys(headers, "CC"));
        String expiration = properties.expiration();
        FieldTable deathHeaders =
                DeathHeaders.withDeath(
                        headers,
                        new DeathHeaders.Death(
                                queue.view.name(),
                                item.reason,
                                message.exchange(),
                                keys,
                                expiration == null ? "" : expiration,
                                dispatcher.nowMs()));
        String overrideKey = queue.view.settings().deadLetterRoutingKey();
        if (overrideKey != null) {
            keys = List.of(overrideKey);
            deathHeaders = DeathHeaders.withoutExtraRoutingKeys(deathHeaders);
        } else {
            keys.addAll(DeathHeaders.extraRoutingKeys(headers, "BCC"));
        }
        String exchange = queue.view.settings().deadLetterExchange();
        if (exchange == null
                && (item.reason == DeadLetterReason.REJECTED
                        || (item.reason == DeadLetterReason.EXPIRED
                                && properties.persistent()
                                && MessageHeaders.expirationMs(properties) > 0))) {
            exchange = QueueView.JMS_DEAD_LETTER_EXCHANGE;
        }
        MessageProperties after = properties.withHeaders(deathHeaders).withoutExpiration();
        // Like ActiveMQ, a JMS queue drops an expired message that is not persistent.
        if (exchange != null
                && (item.reason != DeadLetterReason.EXPIRED
                        || after.persistent()
                        || !queue.view.isJms())) {
            route(exchange, keys, after, targets);
        }
        if (targets.isEmpty() && item.hasJmsFallback) {
            exchange = QueueView.JMS_DEAD_LETTER_EXCHANGE;
            route(exchange, keys, after, targets);
        }
        if (item.reason != DeadLetterReason.REJECTED) {
            FieldTable history = deathHeaders;
            targets.removeIf(target -> DeathHeaders.isCycle(history, target.name()));
        }

        return new RepublishedMessage(
                exchange == null ? "" : exchange,
                keys.getFirst(),
                after.stored(),
                message.body(),
                -1,
                Math.max(0, after.priority()),
                after.persistent(),
                DelayHeader.delayMs(deathHeaders),
                null);
    }

    boolean lacksJmsDeadLetterQueue() {
        VhostView vhost = dispatcher.context().topologyView().vhost(queue.view.vhost());
        return vhost != null && vhost.bindingsFrom(QueueView.JMS_DEAD_LETTER_EXCHANGE).isEmpty();
    }

    private void route(
            String name, List<String> keys, MessageProperties properties, Set<QueueView> targets) {
        VhostView vhost = dispatcher.context().topologyView().vhost(queue.view.vhost());
        ExchangeView exchange = vhost == null ? null : vhost.exchange(name);
        if (vhost != null && exchange != null) {
            vhost.route(exchange, keys, RoutedMessage.republished(properties), targets);
            TailQueues.clearIfUnroutable(targets);
        }
    }

    private static MessageProperties properties(StoredMessage message) {
        try {
            return MessageProperties.ofStored(message.storedProperties());
        } catch (FieldTableException e) {
            // The properties were validated at publish time.
            throw new IllegalStateException(e);
        }
    }
}
