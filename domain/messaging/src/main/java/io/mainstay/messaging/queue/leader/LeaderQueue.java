package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Check;
import io.mainstay.common.NumberedEnum;
import io.mainstay.common.Result;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.DeadLetterReason;
import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.state.QueueEntry;
import io.mainstay.messaging.queue.state.QueueState;
import io.mainstay.messaging.queue.state.RejectedMessage;
import io.mainstay.platform.DiscardReason;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// A classic or quorum queue on its leader: its consumers, ready messages and unacked messages.
/// Apply thread only.
///
/// A message is ready, unacked, being dead-lettered, or settled. A settlement takes effect here at
/// once and reaches the log shortly afterwards. This class moves messages between these states.
/// [QueueDeliveryLoop] decides which to deliver, [QueueExpiry] and [QueueOverflow] which to drop,
/// and [QueueSubscriptions] manages the consumers.
final class LeaderQueue extends AbstractLeaderQueue {

    /// Limits the expired or overflowing messages dropped per iteration, so that other queues are
    /// not starved.
    static final int MAX_DROPS_PER_ITERATION = 4_096;

    private @Nullable QueueState state;
    private @Nullable ReadyMessages ready;
    private final ConsumerSelector consumers = new ConsumerSelector();
    private final UnackedMessages unacked;
    private final DeliveryOwnership ownership;
    final DeliveryLocks locks;
    final DeletionBarrier deletionBarrier;
    final @Nullable DuplicateFilter filter;

    final QueueRequeuer requeuer;
    final ConsumerAnnotations annotations;
    private final QueueReadAhead readAhead;

    /// See [#entry].
    private @Nullable QueueEntry cachedEntry;

    private long cachedSequence;

    /// The sequences of messages that cannot be read.
    private final Set<Long> unreadable = new LinkedHashSet<>();

    private final PendingGets gets;
    private final DeadLetterPublisher deadLetters;
    private final QueueExpiry expiry;
    private final QueueOverflow overflow;
    private final QueueSubscriptions subscriptions;
    private final QueueDeliveryLoop deliveryLoop;
    private final QueueCounters counters = new QueueCounters();

    private boolean hadState;
    private final long leaderSinceMs;

    LeaderQueue(QueueDispatcher dispatcher, QueueView view) {
        super(dispatcher, view);
        this.deletionBarrier = new DeletionBarrier(dispatcher);
        this.unacked = new UnackedMessages(dispatcher, this);
        this.ownership = new DeliveryOwnership(unacked, consumers, this::takeDelivered);
        this.annotations = new ConsumerAnnotations(dispatcher.memory(), this);
        this.filter = DuplicateFilter.of(this, unacked);
        this.locks = new DeliveryLocks(this, unacked, ownership);
        this.gets = new PendingGets(dispatcher, this);
        this.subscriptions = new QueueSubscriptions(dispatcher, this, consumers, unacked);
        this.readAhead = new QueueReadAhead(dispatcher, this);
        this.deadLetters = new DeadLetterPublisher(dispatcher, this);
        this.leaderSinceMs = dispatcher.nowMs();
        this.expiry = new QueueExpiry(dispatcher, this);
        this.overflow = new QueueOverflow(dispatcher, this, deadLetters);
        this.requeuer = new QueueRequeuer(this, overflow);
        this.deliveryLoop =
                new QueueDeliveryLoop(
                        dispatcher, this, consumers, gets, readAhead, expiry, overflow, counters);
    }

    @Override
    void onOpened(QueueState opened) {
        if (state != opened) {
            state = opened;
            hadState = true;
            ready = new ReadyMessages(opened, leaderSinceMs);
            cachedEntry = null;
        }
    }

    @Override
    void onTakenOver(QueueState current) {
        super.onTakenOver(current);
        annotations.onTakenOver(current.annotations());
        if (ready != null) {
            ready.onTakenOver();
            resumeDeadLetters(ready);
        }
    }

    /// Completes the handoffs of earlier leaders. Their messages may be in the targets already, so
    /// no consumer may get them.
    private void resumeDeadLetters(ReadyMessages messages) {
        List<BeginHandoff> pending =
                dispatcher.handoffs().pendingOf(view.id()).stream()
                        .filter(handoff -> !MessageSequence.isRejected(handoff.key()))
                        .toList();
        pending.forEach(handoff -> messages.take(handoff.key()));
        pending.stream()
                .sorted(Comparator.comparingLong(handoff -> handoff.id().sequence()))
                .forEach(this::resumeDeadLetter);
    }

    private void resumeDeadLetter(BeginHandoff handoff) {
        DeadLetterReason reason = NumberedEnum.of(DeadLetterReason.class, handoff.detail());
        discard(
                handoff.key(),
                reason,
                true,
                handoff.mayUseJmsFallback()
                        && !(handoff.hasId() && deadLetters.lacksJmsDeadLetterQueue()));
    }

    @Override
    void onApplied() {
        ReadyMessages messages = ready;
        if (messages != null) {
            counters.recordPublished(messages.refresh());
            overflow.onApplied(state().overflowed());
            // A waiting consumer gets the message, however low the queue's length limit is.
            if (consumers.isEmpty() && gets.isEmpty()) {
                overflow.dropHeads(messages);
            }
        }
    }

    @Override
    void onSettingsChanged() {
        markUsed();
        if (ready != null) {
            overflow.dropHeads(ready);
        }
    }

    @Override
    void onPublishRejected(RejectedMessage message) {
        overflow.onPublishRejected(message);
    }

    @Override
    void onDeleted(Runnable deleteState) {
        if (state == null) {
            deleteState.run();
        } else {
            deadLetters.onQueueDeleted(state, deleteState);
        }
    }

    /// See [ReadyMessages#takeDelivered].
    boolean takeDelivered(long sequence) {
        return locks.contains(sequence) || (ready != null && ready.takeDelivered(sequence));
    }

    DeadLetterPublisher deadLetters() {
        return deadLetters;
    }

    /// Dead-letters or drops a message that is neither ready nor unacked any more.
    void discard(long sequence, DeadLetterReason reason) {
        discard(sequence, reason, view.settings().deadLetterExchange() != null, false);
    }

    private void discard(
            long sequence,
            DeadLetterReason reason,
            boolean isDeadLettered,
            boolean hasJmsFallback) {
        if (isClosed()) {
            return;
        }
        requeuer.forget(sequence);
        readAhead.evict(sequence);
        if (!isDeadLettered) {
            recordDrop(reason);
            remove(sequence);
            dispatcher.flushSettlements();
        } else {
            deletionBarrier.add(sequence);
            deadLetters.add(sequence, reason, hasJmsFallback);
        }
    }

    /// Counts a message that leaves without a dead letter exchange. A reject is its consumer's decision.
    void recordDrop(DeadLetterReason reason) {
        switch (reason) {
            case EXPIRED -> recordDiscard(DiscardReason.MESSAGE_EXPIRED, 1);
            case MAX_LENGTH -> recordDiscard(DiscardReason.QUEUE_OVERFLOW, 1);
            case DELIVERY_LIMIT -> recordDiscard(DiscardReason.DELIVERY_LIMIT, 1);
            case REJECTED -> {}
        }
    }

    void remove(long sequence) {
        forget(sequence);
        settlements.add(sequence);
        gets.onRemoved(sequence);
    }

    private void forget(long sequence) {
        annotations.remove(sequence);
        deletionBarrier.remove(sequence);
        if (filter != null) {
            filter.onRemoved(sequence);
        }
    }

    /// Returns `null` unless the message is unacked.
    @Nullable DeliveryOwner ownerOf(long sequence) {
        return unacked.ownerOf(sequence);
    }

    /// Returns whether a ready or unacked message may have had an earlier delivery.
    boolean isRedelivered(ReadyMessages messages, long sequence) {
        return messages.isRedelivered(sequence) || unacked.isRedelivered(sequence);
    }

    /// Records a message that cannot be read. It remains until the queue is purged.
    void markUnreadable(long sequence) {
        unreadable.add(sequence);
        deletionBarrier.remove(sequence);
    }

    /// Returns a message's index entry and caches it. Each iteration needs the head entry, whose
    /// block may not be in the heap if the queue has a backlog.
    QueueEntry entry(long sequence) {
        QueueEntry entry = cachedEntry;
        if (entry == null || sequence != cachedSequence) {
            entry =
                    Check.present(state, "Queue %d has no replicated state", view.id())
                            .levelOf(sequence)
                            .entry(MessageSequence.number(sequence));
            cachedEntry = entry;
            cachedSequence = sequence;
        }
        return entry;
    }

    List<Long> upcoming(int max, long maxBytes) {
        return ready == null ? List.of() : ready.upcoming(max, maxBytes);
    }

    @Override
    List<QueuePeek.PeekedEntry> peek(int max, long maxBytes) {
        ReadyMessages messages = ready;
        if (messages == null) {
            return List.of();
        }
        return messages.upcoming(max, maxBytes).stream()
                .map(
                        sequence ->
                                new QueuePeek.PeekedEntry(
                                        sequence,
                                        messages.isRedelivered(sequence),
                                        requeuer.returnCount(sequence),
                                        entry(sequence)))
                .toList();
    }

    // --- delivering ------------------------------------------------------------------------------

    @Override
    boolean deliver() {
        ReadyMessages messages = ready;
        if (messages == null) {
            gets.onQueueEmpty(() -> counters.recordEmptyGets(1));
        } else if (filter != null && !filter.catchUp(messages)) {
            return false;
        }
        boolean more = messages != null && deliveryLoop.deliver(messages);
        if (scanner() instanceof QueueScanner scanner) {
            scanner.completeDrains(messages);
        }
        return more;
    }

    /// Returns `null` if the queue has had no consumer with options.
    @Nullable QueueScanner scanner() {
        return deliveryLoop.scanner();
    }

    QueueScanner openScanner() {
        return deliveryLoop.openScanner();
    }

    /// Makes a message that was taken from the ready ones unacked, or settles it at once.
    void recordDelivery(DeliveryOwner owner, long sequence, boolean autoAck, boolean wasDelivered) {
        counters.recordDelivery(owner, autoAck, wasDelivered);
        if (autoAck) {
            recordAck(sequence);
            remove(sequence);
        } else {
            unacked.add(sequence, owner);
            if (wasDelivered) {
                unacked.markRedelivered(sequence);
            }
        }
        dispatcher.markForFlush(owner.outbox);
    }

    /// Returns the ready messages of an open queue.
    ReadyMessages ready() {
        return Check.present(ready, "queue");
    }

    /// Returns the replicated state, which must be open.
    QueueState state() {
        return Check.present(state, "queue");
    }

    // --- expiry ---------------------------------------------------------------------------------

    /// Expires the message. Returns false if too many dead letters are in progress.
    boolean expire(ReadyMessages messages, long sequence) {
        if (deadLetters.isFull()) {
            return false;
        }
        messages.take(sequence);
        // Only its headers tell whether a JMS producer has set the TTL.
        discard(
                sequence,
                DeadLetterReason.EXPIRED,
                view.settings().deadLetterExchange() != null
                        || (entry(sequence).expiresMs() >= 0
                                && view.durable()
                                && !deadLetters.lacksJmsDeadLetterQueue()),
                false);
        return true;
    }

    @Override
    void onWakeUp() {
        unacked.checkTimeouts();
        if (dispatcher.isRecovering()) {
            // The queue's consumers may be about to resume.
            dispatcher.wake(this, dispatcher.nowMs() + QueueDispatcher.RETRY_BACKOFF_MS);
        } else if (consumers.isEmpty() && !isClosed()) {
            expiry.deleteIfUnused();
        }
    }

    boolean isExpired(long sequence) {
        return expiry.isExpired(entry(sequence));
    }

    boolean isUnused() {
        return expiry.isUnused();
    }

    void deleteUnused() {
        subscriptions.deleteUnusedQueue(expiry::isUnused);
    }

    @Override
    void markUsed() {
        expiry.markUsed();
    }

    // --- client requests ------------------------------------------------------------------------

    @Override
    Result.@Nullable Rejected<?> addConsumer(QueueConsumerState consumer) {
        return subscriptions.add(consumer);
    }

    @Override
    Result.@Nullable Rejected<?> resumeConsumer(QueueConsumerState consumer, ResumeState resume) {
        return subscriptions.resume(consumer, resume);
    }

    @Override
    void restoreUnacked(DeliveryOwner owner, long[] ranges, @Nullable DeliveryOwner previous) {
        attachSession(owner.outbox);
        ownership.restore(owner, ranges, previous);
        if (owner instanceof QueueConsumerState consumer && consumer.spec.options().grouped()) {
            for (int i = 0; i < ranges.length; i += 2) {
                LongStream.rangeClosed(ranges[i], ranges[i + 1])
                        .filter(sequence -> unacked.ownerOf(sequence) == owner)
                        .forEach(sequence -> openScanner().groups.onRestored(sequence, consumer));
            }
        }
    }

    @Override
    boolean removeConsumer(QueueConsumerState consumer, Runnable onDeleted) {
        return subscriptions.remove(consumer, onDeleted);
    }

    @Override
    void onWindowOpened(QueueConsumerState consumer) {
        consumers.unpark(consumer);
        if (consumer.isDraining() && consumer.subscribed) {
            openScanner().onDrainRequested(consumer);
        }
    }

    @Override
    void get(BasicGetOwner getOwner, boolean autoAck, int maxBodyBytes, Consumer<GetOutcome> done) {
        markUsed();
        attachSession(getOwner.outbox);
        gets.add(getOwner, autoAck, maxBodyBytes, done);
    }

    @Override
    void settle(DeliveryOwner owner, long first, long last, Settlement settlement) {
        ownership.forEachReceived(
                owner, first, last, sequence -> settle(owner, sequence, settlement));
    }

    @Override
    boolean logsAcks() {
        return true;
    }

    @Override
    boolean takeForTransaction(DeliveryOwner owner, long sequence, boolean isAck) {
        if (locks.contains(sequence) || !ownership.trySettle(owner, sequence, false)) {
            return false;
        }
        if (isAck) {
            counters.recordAck();
        }
        requeuer.forget(sequence);
        return true;
    }

    void recordAck(long sequence) {
        counters.recordAck();
        requeuer.forget(sequence);
    }

    @Override
    void onTransactionCommitted(long sequence) {
        if (dispatcher.handoffs().find(view.id(), sequence) instanceof BeginHandoff reject) {
            resumeDeadLetter(reject);
            return;
        }
        forget(sequence);
        if (!isClosed() && contains(sequence)) {
            remove(sequence);
            dispatcher.markDirty(this);
        }
    }

    @Override
    void onTransactionFailed(long sequence) {
        requeuer.requeue(sequence, false);
    }

    @Override
    void onTransactionRetried(DeliveryOwner owner, long sequence) {
        if (isClosed() || !contains(sequence)) {
            return;
        }
        if (owner.outbox.queues.contains(this)) {
            unacked.add(sequence, owner);
        } else {
            onTransactionFailed(sequence);
        }
    }

    @Override
    void settle(DeliveryOwner owner, long sequence, Settlement settlement) {
        boolean isUnseen = settlement == Settlement.RELEASE && !unacked.isRedelivered(sequence);
        if (!ownership.trySettle(owner, sequence, settlement == Settlement.ACK)
                || locks.contains(sequence)) {
            return;
        }
        switch (settlement) {
            case ACK -> {
                recordAck(sequence);
                remove(sequence);
            }
            case REQUEUE -> requeuer.requeue(sequence, owner.hasOptions());
            case RETURN -> {
                if (view.type() == QueueView.Type.QUORUM) {
                    annotations.countUnfailedReturn(sequence);
                }
                requeuer.requeue(sequence, false);
            }
            case RELEASE -> requeuer.release(sequence, isUnseen);
            case REJECT -> discard(sequence, DeadLetterReason.REJECTED);
            case REJECT_JMS -> discard(sequence, DeadLetterReason.REJECTED, true, true);
        }
    }

    @Override
    void closeSession(SessionOutbox outbox, CompletionCountdown left) {
        gets.removeSession(outbox);
        for (long sequence : unacked.ownedBy(outbox)) {
            DeliveryOwner owner = unacked.ownerOf(sequence);
            unacked.remove(sequence);
            requeuer.requeue(sequence, owner != null && owner.hasOptions());
        }
        subscriptions.removeSession(outbox, left);
    }

    @Override
    void shutDown(Result.Rejected<?> rejection) {
        subscriptions.cancelAll(rejection);
        gets.failAll(rejection);
        dispatcher.queues().reportParked(view.id(), 0);
        dispatcher.context().throttledQueues().set(view.id(), false);
        // Timers, readers and sessions may still reference this queue, so release its state.
        unacked.clear();
        annotations.clear();
        if (filter != null) {
            filter.close();
        }
        unreadable.clear();
        deadLetters.unrouted.removeAll();
        readAhead.close();
        ready = null;
        state = null;
        cachedEntry = null;
        detachAllSessions();
        deletionBarrier.close();
    }

    boolean isClosed() {
        return state == null && hadState;
    }

    @Override
    CountOutcome purge() {
        ReadyMessages messages = ready;
        if (messages == null) {
            return new CountOutcome.Done(0);
        }
        long count = messages.count() + overflow.purge(state().overflowed());
        for (long sequence = messages.peek();
                sequence != ReadyMessages.NONE;
                sequence = messages.peek()) {
            messages.take(sequence);
            requeuer.forget(sequence);
            remove(sequence);
        }
        readAhead.evictAll();
        unreadable.addAll(deadLetters.removeStalled());
        unreadable.addAll(deadLetters.unrouted.removeAll());
        count += unreadable.size();
        unreadable.forEach(this::remove);
        unreadable.clear();
        dispatcher.flushSettlements();
        return new CountOutcome.Done(count);
    }

    @Override
    String deleteBlocker(boolean ifUnused, boolean ifEmpty) {
        if (ifUnused && !consumers.isEmpty()) {
            return "in use";
        }
        return ifEmpty
                        && ready != null
                        && (ready.count() + overflow.parkedCount() + deadLetters.unrouted.count()
                                        > 0
                                || dispatcher.preparedAcks().isTarget(view.id()))
                ? "not empty"
                : "";
    }

    /// Returns whether the message exists and is not settled.
    boolean contains(long sequence) {
        return state != null && state.contains(sequence);
    }

    /// See [QueueState#skipSettled].
    long skipSettled(long sequence) {
        return state == null ? sequence : state.skipSettled(sequence);
    }

    /// Settles a message whose dead letter is stored.
    void onDeadLettered(long sequence) {
        remove(sequence);
        // A crash before the settlement is logged repeats the handoff.
        dispatcher.flushSettlements();
    }

    @Override
    QueueStats stats() {
        ReadyMessages messages = ready;
        QueueState current = state;
        if (messages == null || current == null) {
            return new QueueStats(0, 0, 0, consumers.size(), 0, 0, 0, 0, 0, 0);
        }
        counters.recordBlocked(
                messages.count() > 0 && !consumers.isEmpty() && !deliveryLoop.hasDemand(),
                dispatcher.context().monotonicMs());
        long head = messages.peek();
        return counters.toStats(
                messages,
                overflow.parkedCount(),
                unacked.size(),
                current.bytes(),
                consumers.size(),
                duplicates(current) + (filter == null ? 0 : filter.dropped()),
                head == ReadyMessages.NONE ? -1 : entry(head).timeMs());
    }
}
