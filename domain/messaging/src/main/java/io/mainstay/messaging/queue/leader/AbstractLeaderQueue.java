package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.queue.state.QueueState;
import io.mainstay.messaging.queue.state.RejectedMessage;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// One queue at its leader, as its [QueueDispatcher] and the sessions know it: a [LeaderQueue],
/// whose messages go to one consumer each and are gone when they are settled, or a [StreamQueue],
/// whose messages stay for everybody. Apply thread only.
abstract class AbstractLeaderQueue {

    final QueueDispatcher dispatcher;
    QueueView view;
    long wakeAtMs = Long.MAX_VALUE;

    /// What is settled and not in the log yet; always empty for a stream.
    final PendingSettlements settlements = new PendingSettlements();

    /// Sessions that have, or had, consumers or messages in hand here.
    private final Set<SessionOutbox> sessions = new HashSet<>();

    private long duplicatesBaseline;

    AbstractLeaderQueue(QueueDispatcher dispatcher, QueueView view) {
        this.dispatcher = dispatcher;
        this.view = view;
    }

    static AbstractLeaderQueue of(QueueDispatcher dispatcher, QueueView view) {
        return view.type() == QueueView.Type.STREAM
                ? new StreamQueue(dispatcher, view)
                : new LeaderQueue(dispatcher, view);
    }

    /// What it holds is known from now on, all of it since this node leads it.
    abstract void onOpened(QueueState opened);

    /// What it holds was there before this node led it: none of it counts in [#stats].
    void onTakenOver(QueueState state) {
        duplicatesBaseline = state.duplicates();
        onOpened(state);
    }

    /// The log went on.
    abstract void onApplied();

    /// The queue is full and did not take a message.
    abstract void onPublishRejected(RejectedMessage message);

    /// Gives away what can be given; returns whether there is more to do at once.
    abstract boolean deliver();

    /// The time has come for which it asked with [QueueDispatcher#wake].
    abstract void onWakeUp();

    /// Somebody asked something of it.
    abstract void markUsed();

    /// A new consumer; returns why there can be none such now, or `null`.
    abstract TopologyOutcome.@Nullable Rejected addConsumer(QueueConsumerState consumer);

    /// One that was subscribed before goes on with what it has in hand, in the place of who it was
    /// then; otherwise as [#addConsumer].
    abstract TopologyOutcome.@Nullable Rejected resumeConsumer(QueueConsumerState consumer, ResumeState resume);

    /// The holder keeps what it was given before.
    ///
    /// @param ranges first and last sequence of each
    /// @param previous who it was then, if this node leads the queue since that time
    abstract void restoreUnacked(DeliveryOwner owner, long[] ranges, @Nullable DeliveryOwner previous);

    /// Ends the subscription; what it has in hand stays there.
    ///
    /// @param onDeleted runs, on any thread, when a queue that goes with its last consumer is gone
    /// @return whether there is nothing to wait for: then `onDeleted` does not run
    abstract boolean removeConsumer(QueueConsumerState consumer, Runnable onDeleted);

    /// The consumer's window has room again.
    abstract void onWindowOpened(QueueConsumerState consumer);

    abstract void get(BasicGetOwner getOwner, boolean autoAck, Consumer<GetOutcome> done);

    /// Settles what the holder has in hand of these and was told of.
    abstract void settle(DeliveryOwner owner, long first, long last, Settlement settlement);

    /// Settles one delivery that the holder names, if it has it in hand.
    abstract void settle(DeliveryOwner owner, long sequence, Settlement settlement);

    /// Whether an acknowledgement must be in the log. If it need not, a transaction [settles][#settle(Holder, long, Settlement)] when it is committed.
    abstract boolean logsAcks();

    /// What the holder has in hand of this queue is taken from it, to be settled by its transaction; false if it has it not.
    abstract boolean takeForTransaction(DeliveryOwner owner, long sequence);

    /// The transaction that took it is in the log: perhaps since an earlier attempt, which did not have that one in hand.
    abstract void onTransactionCommitted(long sequence);

    /// The transaction that took it failed: as if it had not been.
    abstract void onTransactionFailed(long sequence);

    /// What it would give next, and takes nothing.
    ///
    /// @param maxBytes of bodies, about
    abstract List<QueuePeek.PeekedEntry> peek(int max, long maxBytes);

    /// Takes everything that is ready and tells how much that was.
    abstract CountOutcome purge();

    /// Its settings may be others now.
    void onSettingsChanged() {
        markUsed();
    }

    /// Why it may not be deleted on these conditions; empty if it may.
    abstract String deleteBlocker(boolean ifUnused, boolean ifEmpty);

    /// The session is gone: its consumers end and what it has in hand comes back.
    ///
    /// @param countdown told of what takes longer: the deletion of a queue that loses its last
    ///     consumer
    abstract void closeSession(SessionOutbox outbox, CompletionCountdown countdown);

    /// The queue is gone, or nobody leads it. Ends with [#detachAllSessions].
    abstract void shutDown(TopologyOutcome.Rejected rejection);

    /// The session hears of the queue's end, and the queue of the session's.
    void attachSession(SessionOutbox session) {
        sessions.add(session);
        session.queues.add(this);
    }

    /// The session is gone.
    void detachSession(SessionOutbox session) {
        sessions.remove(session);
    }

    /// Sessions may live much longer than queues.
    void detachAllSessions() {
        sessions.forEach(session -> session.queues.remove(this));
        sessions.clear();
    }

    abstract QueueStats stats();

    /// What it had already and did not take again, since this node leads it.
    long duplicates(QueueState state) {
        return state.duplicates() - duplicatesBaseline;
    }

    String displayName() {
        return "queue '%s' in vhost '%s'".formatted(view.name(), view.vhost());
    }
}
