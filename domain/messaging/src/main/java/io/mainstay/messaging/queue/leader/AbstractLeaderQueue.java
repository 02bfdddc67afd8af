package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.state.QueueState;
import io.mainstay.messaging.queue.state.RejectedMessage;
import io.mainstay.platform.DiscardReason;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// A queue on its leader, as its [QueueDispatcher] and the sessions see it. In a [LeaderQueue],
/// each message goes to one consumer and is removed when settled. In a [StreamQueue], messages
/// remain for all consumers. Apply thread only.
abstract class AbstractLeaderQueue {

    final QueueDispatcher dispatcher;
    QueueView view;
    long wakeAtMs = Long.MAX_VALUE;
    DispatcherTimers.@Nullable Timer wakeTimer;

    /// Settlements that are not in the log yet. Always empty for a stream.
    final PendingSettlements settlements = new PendingSettlements();

    /// The sessions that have, or had, consumers or unacked messages in this queue.
    private final Set<SessionOutbox> sessions = new HashSet<>();

    private long duplicatesBaseline;

    private boolean isDeletionRecorded;

    AbstractLeaderQueue(QueueDispatcher dispatcher, QueueView view) {
        this.dispatcher = dispatcher;
        this.view = view;
    }

    static AbstractLeaderQueue of(QueueDispatcher dispatcher, QueueView view) {
        if (view.topic() != null) {
            return new StagingStream(dispatcher, view);
        }
        return view.type() == QueueView.Type.STREAM
                ? new StreamQueue(dispatcher, view)
                : new LeaderQueue(dispatcher, view);
    }

    /// Attaches replicated state that was created under this node's leadership.
    abstract void onOpened(QueueState opened);

    /// Attaches state that predates this node's leadership. Its earlier activity is not counted in
    /// [#stats].
    void onTakenOver(QueueState state) {
        duplicatesBaseline = state.duplicates();
        onOpened(state);
    }

    /// Called when the queue was deleted from the topology, before it is shut down.
    ///
    /// @param deleteState runs when the queue's messages are no longer needed
    void onDeleted(Runnable deleteState) {
        deleteState.run();
    }

    /// Called after entries that affect this queue were applied.
    abstract void onApplied();

    /// Called when the queue was full and rejected a publish.
    abstract void onPublishRejected(RejectedMessage message);

    /// Delivers as many messages as possible. Returns whether more work is ready at once.
    abstract boolean deliver();

    /// Called at the time requested with [QueueDispatcher#wake].
    abstract void onWakeUp();

    /// Records that a client has used the queue.
    abstract void markUsed();

    /// Adds a new consumer. Returns the rejection, or `null` on success.
    abstract Result.@Nullable Rejected<?> addConsumer(QueueConsumerState consumer);

    /// Like [#addConsumer], for a consumer that resumes with its unacked messages and replaces its
    /// previous instance.
    abstract Result.@Nullable Rejected<?> resumeConsumer(
            QueueConsumerState consumer, ResumeState resume);

    /// Restores the owner's unacked messages from an earlier leader or session.
    ///
    /// @param ranges pairs of first and last sequence
    /// @param previous the owner in the earlier session, if this node has led the queue since then
    abstract void restoreUnacked(
            DeliveryOwner owner, long[] ranges, @Nullable DeliveryOwner previous);

    /// Cancels the subscription. Its unacked messages stay unacked.
    ///
    /// @param onDeleted runs on any thread, after an auto-delete queue that lost its last consumer
    ///     is deleted
    /// @return true if there is nothing to wait for; `onDeleted` then does not run
    abstract boolean removeConsumer(QueueConsumerState consumer, Runnable onDeleted);

    /// Called when the consumer's window has capacity again.
    abstract void onWindowOpened(QueueConsumerState consumer);

    abstract void get(
            BasicGetOwner getOwner, boolean autoAck, int maxBodyBytes, Consumer<GetOutcome> done);

    /// Settles the owner's unacked messages in this range that it has received.
    abstract void settle(DeliveryOwner owner, long first, long last, Settlement settlement);

    /// Settles one delivery, if the owner has it unacked.
    abstract void settle(DeliveryOwner owner, long sequence, Settlement settlement);

    /// Returns whether acks must be logged. If not, a transaction [settles][#settle(DeliveryOwner,
    /// long, Settlement)] its messages after it has committed.
    abstract boolean logsAcks();

    /// Takes an unacked message from its owner, so that the owner's transaction can settle it.
    /// Returns false if the owner does not have it.
    abstract boolean takeForTransaction(DeliveryOwner owner, long sequence, boolean isAck);

    /// Called when the transaction that took the message is in the log. The logged entry may be an
    /// earlier attempt that did not include this message.
    abstract void onTransactionCommitted(long sequence);

    /// Requeues a message whose transaction failed.
    abstract void onTransactionFailed(long sequence);

    /// Returns a message to its owner, whose transaction is about to take it again.
    abstract void onTransactionRetried(DeliveryOwner owner, long sequence);

    /// Returns the next messages to be delivered, without removing them.
    ///
    /// @param maxBytes an approximate limit on the body bytes
    abstract List<QueuePeek.PeekedEntry> peek(int max, long maxBytes);

    /// Removes all ready messages and returns their count.
    abstract CountOutcome purge();

    /// Runs the callback once the messages staged so far are in their topic, or cannot get there now.
    void afterForwarding(Runnable callback) {
        callback.run();
    }

    /// Called when the queue's settings may have changed.
    void onSettingsChanged() {
        markUsed();
    }

    /// Returns the reason why the queue may not be deleted under these conditions; empty if it may.
    abstract String deleteBlocker(boolean ifUnused, boolean ifEmpty);

    /// Cancels a closed session's consumers and requeues its unacked messages.
    ///
    /// @param countdown tracks asynchronous work: the deletion of a queue that loses its last
    ///     consumer
    abstract void closeSession(SessionOutbox outbox, CompletionCountdown countdown);

    /// Called when the queue is deleted or leadership is lost. Must end with [#detachAllSessions].
    abstract void shutDown(Result.Rejected<?> rejection);

    /// Links the session and the queue, so that each is notified when the other closes.
    void attachSession(SessionOutbox session) {
        sessions.add(session);
        session.queues.add(this);
    }

    /// Unlinks a closed session.
    void detachSession(SessionOutbox session) {
        sessions.remove(session);
    }

    /// Unlinks this queue from all sessions, which may outlive it by far.
    void detachAllSessions() {
        sessions.forEach(session -> session.queues.remove(this));
        sessions.clear();
    }

    abstract QueueStats stats();

    /// Returns the number of duplicate publishes dropped since this node became the leader.
    long duplicates(QueueState state) {
        return state.duplicates() - duplicatesBaseline;
    }

    String displayName() {
        return "queue '%s' in vhost '%s'".formatted(view.name(), view.vhost());
    }

    /// Counts all messages as discarded, including kept dead letters. Only the first call counts.
    void recordDeletion(DiscardReason reason) {
        if (!isDeletionRecorded) {
            isDeletionRecorded = true;
            QueueStats stats = stats();
            LeaderQueueRegistry queues = dispatcher.queues();
            recordDiscard(
                    reason,
                    stats.ready()
                            + stats.unacked()
                            + queues.parkedCount(view.id())
                            + queues.unroutedCount(view.id()));
        }
    }

    void recordDiscard(DiscardReason reason, long count) {
        dispatcher.context().recordDiscard(reason, count, this::displayName);
    }
}
