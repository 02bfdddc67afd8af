package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Check;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.message.DeadLetterReason;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.flow.ConsumerLagDetector;
import io.mainstay.messaging.queue.state.QueueEntry;
import io.mainstay.messaging.queue.state.QueueState;
import io.mainstay.messaging.queue.state.RejectedMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A classic or quorum queue on its leader: its consumers, ready messages and unacked messages.
/// Apply thread only.
///
/// A message is ready, unacked, being dead-lettered, or settled. A settlement takes effect here at
/// once and reaches the log shortly afterwards.
final class LeaderQueue extends AbstractLeaderQueue {

    /// Limits the deliveries per iteration, so that other queues are not starved.
    private static final int MAX_DELIVERIES_PER_ITERATION = 1_000;

    /// Limits the expired or overflowing messages dropped per iteration, so that other queues are
    /// not starved.
    static final int MAX_DROPS_PER_ITERATION = 4_096;

    private @Nullable QueueState state;
    private @Nullable ReadyMessages ready;
    private final ConsumerSelector consumers = new ConsumerSelector();
    private final UnackedMessages unacked;
    private final DeliveryOwnership ownership;

    /// The return counts of messages that were requeued under this leader.
    private final Map<Long, Integer> returnCounts = new HashMap<>();

    private final QueueReadAhead readAhead;

    /// See [#entry].
    private @Nullable QueueEntry cachedEntry;

    private long cachedSequence;
    private final BooleanSupplier demand = this::hasDemand;

    /// The sequences of messages that cannot be read.
    private final Set<Long> unreadable = new LinkedHashSet<>();

    private final PendingGets gets;
    private final DeadLetterPublisher deadLetters;
    private final QueueExpiry expiry;
    private final ConsumerLagDetector lagDetector = new ConsumerLagDetector();
    private final QueueCounters counters = new QueueCounters();

    private final DeliveryReservations reservations;
    private final QueueAutoDeleter autoDeleter;
    private boolean hadConsumer;
    private boolean hadState;
    private final long leaderSinceMs;
    private long published;
    private long delivered;
    private long acked;
    private long redelivered;

    LeaderQueue(QueueDispatcher dispatcher, QueueView view) {
        super(dispatcher, view);
        this.unacked = new UnackedMessages(dispatcher, this);
        this.ownership =
                new DeliveryOwnership(
                        unacked,
                        consumers,
                        sequence -> ready != null && ready.takeDelivered(sequence));
        this.gets = new PendingGets(dispatcher, this);
        this.reservations = new DeliveryReservations(dispatcher, view.id());
        this.autoDeleter = new QueueAutoDeleter(dispatcher, this);
        this.readAhead = new QueueReadAhead(dispatcher, this);
        this.deadLetters = new DeadLetterPublisher(dispatcher, this);
        this.leaderSinceMs = dispatcher.nowMs();
        this.expiry = new QueueExpiry(dispatcher, this);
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
        if (ready != null) {
            ready.onTakenOver();
        }
    }

    @Override
    void onApplied() {
        ReadyMessages messages = ready;
        if (messages != null) {
            published += messages.refresh();
            // A waiting consumer gets the message, however low the queue's length limit is.
            if (consumers.isEmpty() && gets.isEmpty()) {
                dropOverflow(messages);
            }
        }
    }

    @Override
    void onSettingsChanged() {
        markUsed();
        if (ready != null) {
            dropOverflow(ready);
        }
    }

    /// Drops the oldest messages that exceed the queue's limits, at most
    /// [#MAX_DROPS_PER_ITERATION].
    ///
    /// @return whether more remain for the next iteration
    private boolean dropOverflow(ReadyMessages messages) {
        QueueSettings settings = view.settings();
        if (settings.overflow() != QueueSettings.Overflow.DROP_HEAD || dispatcher.isRecovering()) {
            return false;
        }
        int left = MAX_DROPS_PER_ITERATION;
        while (settings.maxLength() >= 0 && messages.count() > settings.maxLength()
                || settings.maxBytes() >= 0 && messages.bytes() > settings.maxBytes()) {
            long sequence = messages.oldest();
            if (sequence == ReadyMessages.NONE || deadLetters.isFull()) {
                // The dead letters in flight trigger another iteration.
                return false;
            }
            if (left-- == 0) {
                return true;
            }
            messages.take(sequence);
            discard(sequence, DeadLetterReason.MAX_LENGTH);
        }
        return false;
    }

    @Override
    void onPublishRejected(RejectedMessage message) {
        if (view.settings().overflow() == QueueSettings.Overflow.REJECT_PUBLISH_DLX
                && view.settings().deadLetterExchange() != null
                && !isClosed()) {
            deadLetters.add(message);
        }
    }

    private void discard(long sequence, DeadLetterReason reason) {
        if (isClosed()) {
            return;
        }
        returnCounts.remove(sequence);
        readAhead.evict(sequence);
        if (view.settings().deadLetterExchange() == null) {
            settlements.add(sequence);
            dispatcher.flushSettlements();
        } else {
            deadLetters.add(sequence, reason);
        }
    }

    /// Records a message that cannot be read. It remains until the queue is purged.
    void markUnreadable(long sequence) {
        unreadable.add(sequence);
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
                                        returnCount(sequence),
                                        entry(sequence)))
                .toList();
    }

    // --- delivering ------------------------------------------------------------------------------

    @Override
    boolean deliver() {
        ReadyMessages messages = ready;
        if (messages == null) {
            gets.onQueueEmpty(() -> counters.recordEmptyGets(1));
            return false;
        }
        int left = MAX_DELIVERIES_PER_ITERATION;
        // If no consumer has capacity, read nothing, so that such a queue uses no heap.
        boolean hasDemand = messages.count() == 0 || hasDemand();
        while (left > 0 && hasDemand && (!gets.isEmpty() || !consumers.isEmpty())) {
            long sequence = messages.peek();
            if (sequence == ReadyMessages.NONE) {
                gets.onQueueEmpty(() -> counters.recordEmptyGets(1));
                break;
            }
            if (readAhead.removeIfUnreadable(sequence)) {
                // The message stays in the queue, but this leader does not deliver it.
                messages.take(sequence);
                unreadable.add(sequence);
                continue;
            }
            QueueEntry entry = entry(sequence);
            // A new message is offered once, however short its TTL, so that a waiting consumer gets
            // it.
            if (messages.wasOffered(sequence) && expiry.isExpired(entry)) {
                if (!expire(messages, sequence)) {
                    break;
                }
                left--;
                continue;
            }
            ByteBuffer body =
                    mayDeliver(sequence) ? readAhead.getOrFetch(sequence, entry, demand) : null;
            if (body == null && !hasDemand()) {
                break;
            }
            if (body == null) {
                updateThrottle(messages);
                // Delivery resumes shortly. Do not expire messages now: they have a consumer.
                return false;
            }
            if (!deliverOne(messages, sequence, entry, body)) {
                break;
            }
            readAhead.evict(sequence);
            left--;
        }
        boolean more = left == 0;
        if (left > 0) {
            messages.markAllOffered();
            more = dropOverflow(messages);
        }
        more |= expiry.expireHeads(messages);
        updateThrottle(messages);
        return more;
    }

    /// Returns whether a consumer or a `basic.get` would accept a message now. Consumers without
    /// capacity trigger an iteration when they regain it.
    private boolean hasDemand() {
        return !gets.isEmpty() || consumers.hasCapacity(view.settings().singleActiveConsumer());
    }

    private void updateThrottle(ReadyMessages messages) {
        boolean lagging =
                lagDetector.update(dispatcher.monotonicMs(), messages.count(), acked)
                        && !consumers.isEmpty();
        dispatcher.throttledQueues().set(view.id(), lagging);
    }

    private boolean deliverOne(
            ReadyMessages messages, long sequence, QueueEntry entry, ByteBuffer body) {
        boolean wasDelivered = messages.isRedelivered(sequence);
        int returns = returnCount(sequence);
        // Consumers come first: one of them would have the message had it arrived before the
        // basic.get.
        QueueConsumerState consumer =
                consumers.acquireNext(entry.bodyBytes(), view.settings().singleActiveConsumer());
        if (consumer != null) {
            messages.take(sequence);
            recordDelivery(consumer, sequence, consumer.spec.autoAck(), wasDelivered);
            consumer.deliver(
                    new Delivery(sequence, wasDelivered, returns, new StoredMessage(body)));
            dispatcher.markForFlush(consumer.outbox);
            return true;
        }
        PendingGets.Get get = gets.poll();
        if (get == null) {
            return false;
        }
        messages.take(sequence);
        Delivery delivery = new Delivery(sequence, wasDelivered, returns, new StoredMessage(body));
        recordDelivery(get.owner, sequence, get.autoAck, wasDelivered);
        if (view.type() == QueueView.Type.CLASSIC) {
            // Matches RabbitMQ, where only quorum queues count expired messages that are not yet
            // removed.
            expiry.expireHeads(messages);
        }
        long left = messages.count();
        get.respond(new GetOutcome.Fetched(delivery, left));
        return true;
    }

    private void recordDelivery(
            DeliveryOwner owner, long sequence, boolean autoAck, boolean wasDelivered) {
        delivered++;
        redelivered += wasDelivered ? 1 : 0;
        counters.recordDelivery(owner, autoAck);
        if (autoAck) {
            acked++;
            returnCounts.remove(sequence);
            settlements.add(sequence);
        } else {
            unacked.add(sequence, owner);
        }
        dispatcher.markForFlush(owner.outbox);
    }

    private boolean mayDeliver(long sequence) {
        return reservations.ensureReserved(Check.present(state, "queue"), sequence);
    }

    // --- expiry ---------------------------------------------------------------------------------

    /// Expires the message. Returns false if too many dead letters are in progress.
    boolean expire(ReadyMessages messages, long sequence) {
        if (deadLetters.isFull()) {
            return false;
        }
        messages.take(sequence);
        discard(sequence, DeadLetterReason.EXPIRED);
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

    private boolean isAutoDeleteDue() {
        return view.autoDelete() && consumers.isEmpty();
    }

    void deleteUnused() {
        autoDeleter.start(() -> consumers.isEmpty() && expiry.isUnused(), () -> {});
    }

    @Override
    void markUsed() {
        expiry.markUsed();
    }

    // --- client requests ------------------------------------------------------------------------

    private TopologyOutcome.@Nullable Rejected checkExclusive(ConsumerSpec consumer) {
        boolean rejected =
                view.settings().singleActiveConsumer()
                        // RabbitMQ's quorum queues ignore the flag, and only one consumer is active
                        // anyway.
                        ? consumer.exclusive() && view.type() != QueueView.Type.QUORUM
                        : consumers.hasExclusive()
                                || (consumer.exclusive() && !consumers.isEmpty());
        return rejected
                ? new TopologyOutcome.Rejected(
                        Reason.ACCESS_REFUSED, displayName() + " in exclusive use")
                : null;
    }

    @Override
    TopologyOutcome.@Nullable Rejected addConsumer(QueueConsumerState consumer) {
        TopologyOutcome.Rejected rejected = checkExclusive(consumer.spec);
        if (rejected == null) {
            consumers.add(consumer);
            onConsumerAdded(consumer);
        }
        return rejected;
    }

    private void onConsumerAdded(QueueConsumerState consumer) {
        markUsed();
        hadConsumer = true;
        attachSession(consumer.outbox);
        consumer.notifySubscribed(consumer.arrival);
        dispatcher.markForFlush(consumer.outbox);
    }

    @Override
    TopologyOutcome.@Nullable Rejected resumeConsumer(
            QueueConsumerState consumer, ResumeState resume) {
        QueueConsumerState previous = resume.previousState();
        if (previous != null) {
            consumers.remove(previous);
        }
        attachSession(consumer.outbox);
        long[] acknowledged = resume.acknowledged();
        for (int i = 0; i < acknowledged.length; i += 2) {
            settle(consumer, acknowledged[i], acknowledged[i + 1], Settlement.ACK);
        }
        restoreUnacked(consumer, resume.unacked(), previous);
        if (previous != null) {
            // Requeue the deliveries that never arrived, before any later message is delivered.
            for (long sequence : unacked.ownedBy(previous)) {
                unacked.remove(sequence);
                requeue(sequence);
            }
        }
        TopologyOutcome.Rejected rejected =
                resume.cancelled() ? null : checkExclusive(consumer.spec);
        if (rejected == null && !resume.cancelled()) {
            consumers.add(consumer, resume.resumePoint());
            if (consumer.unackedCount > 0) {
                consumers.onResumedWithUnacked(consumer);
            }
            onConsumerAdded(consumer);
        }
        return rejected;
    }

    @Override
    void restoreUnacked(DeliveryOwner owner, long[] ranges, @Nullable DeliveryOwner previous) {
        attachSession(owner.outbox);
        ownership.restore(owner, ranges, previous);
    }

    @Override
    boolean removeConsumer(QueueConsumerState consumer, Runnable onDeleted) {
        boolean removed = consumers.remove(consumer);
        if (removed) {
            markUsed();
        }
        boolean autoDeleteDue = removed && consumers.isEmpty() && hadConsumer && view.autoDelete();
        return !autoDeleteDue || !autoDeleter.start(this::isAutoDeleteDue, onDeleted);
    }

    @Override
    void onWindowOpened(QueueConsumerState consumer) {
        consumers.unpark(consumer);
    }

    @Override
    void get(BasicGetOwner getOwner, boolean autoAck, Consumer<GetOutcome> done) {
        markUsed();
        attachSession(getOwner.outbox);
        gets.add(getOwner, autoAck, done);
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
    boolean takeForTransaction(DeliveryOwner owner, long sequence) {
        if (!ownership.trySettle(owner, sequence, false)) {
            return false;
        }
        acked++;
        returnCounts.remove(sequence);
        return true;
    }

    @Override
    void onTransactionCommitted(long sequence) {
        if (!isClosed() && contains(sequence)) {
            settlements.add(sequence);
            dispatcher.markDirty(this);
        }
    }

    @Override
    void onTransactionFailed(long sequence) {
        requeue(sequence);
    }

    @Override
    void settle(DeliveryOwner owner, long sequence, Settlement settlement) {
        if (!ownership.trySettle(owner, sequence, settlement == Settlement.ACK)) {
            return;
        }
        switch (settlement) {
            case ACK -> {
                acked++;
                returnCounts.remove(sequence);
                settlements.add(sequence);
            }
            case REQUEUE -> requeue(sequence);
            case REJECT -> discard(sequence, DeadLetterReason.REJECTED);
        }
    }

    private void requeue(long sequence) {
        if (isClosed()) {
            return;
        }
        ReadyMessages messages = Check.present(ready, "queue");
        messages.requeue(sequence);
        long limit = view.settings().deliveryLimit();
        if (view.type() == QueueView.Type.QUORUM) {
            dispatcher.enqueueCommand(new QueueCommand.Return(view.id(), new long[] {sequence}));
            int returns = returnCount(sequence) + 1;
            returnCounts.put(sequence, returns);
            if (limit >= 0 && returns > limit) {
                messages.take(sequence);
                discard(sequence, DeadLetterReason.DELIVERY_LIMIT);
            }
        }
        dropOverflow(messages);
    }

    /// Returns how often the message was requeued, including returns that are not logged yet.
    int returnCount(long sequence) {
        Integer known = returnCounts.get(sequence);
        return known != null
                ? known
                : Check.present(state, "queue")
                        .levelOf(sequence)
                        .returnCount(MessageSequence.number(sequence));
    }

    @Override
    void closeSession(SessionOutbox outbox, CompletionCountdown left) {
        gets.removeSession(outbox);
        for (long sequence : unacked.ownedBy(outbox)) {
            unacked.remove(sequence);
            requeue(sequence);
        }
        consumers.toList().stream()
                .filter(consumer -> consumer.outbox == outbox)
                .forEach(consumer -> removeThenRun(consumer, left.addTask()));
    }

    private void removeThenRun(QueueConsumerState consumer, Runnable done) {
        if (removeConsumer(consumer, done)) {
            done.run();
        }
    }

    @Override
    void shutDown(TopologyOutcome.Rejected rejection) {
        for (QueueConsumerState consumer : consumers.toList()) {
            consumers.remove(consumer);
            consumer.notifyCancelled(
                    rejection.message(), rejection.reason() == Reason.INACCESSIBLE);
            dispatcher.markForFlush(consumer.outbox);
        }
        gets.failAll(rejection);
        dispatcher.throttledQueues().set(view.id(), false);
        // Timers, readers and sessions may still reference this queue, so release its state.
        unacked.clear();
        unreadable.clear();
        readAhead.close();
        ready = null;
        state = null;
        cachedEntry = null;
        detachAllSessions();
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
        long count = messages.count();
        for (long sequence = messages.peek();
                sequence != ReadyMessages.NONE;
                sequence = messages.peek()) {
            messages.take(sequence);
            returnCounts.remove(sequence);
            settlements.add(sequence);
        }
        readAhead.evictAll();
        count += unreadable.size();
        unreadable.forEach(settlements::add);
        unreadable.clear();
        dispatcher.flushSettlements();
        return new CountOutcome.Done(count);
    }

    @Override
    String deleteBlocker(boolean ifUnused, boolean ifEmpty) {
        if (ifUnused && !consumers.isEmpty()) {
            return "in use";
        }
        return ifEmpty && ready != null && ready.count() > 0 ? "not empty" : "";
    }

    /// Returns whether the message exists and is not settled.
    boolean contains(long sequence) {
        QueueState current = state;
        long number = MessageSequence.number(sequence);
        return current != null
                && current.level(MessageSequence.priority(sequence)) != null
                && number < current.levelOf(sequence).tail()
                && current.levelOf(sequence).nextLive(number) == number;
    }

    /// Settles a message whose dead letter is stored.
    void onDeadLettered(long sequence) {
        settlements.add(sequence);
        // A crash before the settlement is logged would duplicate the dead letter.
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
                messages.count() > 0 && !consumers.isEmpty() && !hasDemand(),
                dispatcher.monotonicMs());
        long head = messages.peek();
        return new QueueStats(
                messages.count(),
                unacked.size(),
                current.bytes(),
                consumers.size(),
                0,
                published,
                delivered,
                acked,
                redelivered,
                duplicates(current),
                counters.toDetails(
                        messages.bytes(), head == ReadyMessages.NONE ? -1 : entry(head).timeMs()));
    }
}
