package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.state.QueueMachine;
import io.mainstay.messaging.queue.state.QueueState;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/// The streams of one raft group that clients of this node read from the copy that it has, whoever leads the group: every member has the same messages at the same offsets, and
/// shows them when they are committed.
///
/// A reader begins when the copy has everything that was confirmed before it asked. From a copy that stays behind, as that of a node that was away for long, its readers go on to
/// the leader; a change of the leader is nothing to them.
///
/// Apply thread only, but for what says otherwise.
final class StreamReplicaManager {

    /// A copy that takes longer to catch up is none to read from.
    private static final long CATCH_UP_TIMEOUT_MS = 20_000;

    /// How often it is looked whether the copy is behind, where somebody reads or it was so.
    private static final long LAG_CHECK_INTERVAL_MS = 1_000;

    private final QueueDispatcher dispatcher;
    private final RaftGroup group;
    private final QueueMachine machine;

    /// By id: those that were read since this node knows them.
    private final Map<Long, StreamReplica> streams = new LinkedHashMap<>();

    /// Those with something to do in the next turn.
    private final Set<StreamReplica> dirty = new LinkedHashSet<>();

    private final Queue<CatchUpWait> waits = new ConcurrentLinkedQueue<>();

    /// Whether somebody reads, for the ticker's thread.
    private volatile boolean hasConsumers;

    /// Whether the copy was last seen to be far behind: nobody begins to read it.
    private volatile boolean lagging;

    private volatile boolean checkingLag;
    private long lagCheckedAtMs;

    /// Somebody waits for the copy to be as new as the question.
    private static final class CatchUpWait {
        final Runnable onCaughtUp;

        /// Runs in a turn if there is no leader that could tell what is new; `null`: asks again.
        final @Nullable Runnable onNoLeader;

        /// Runs in place of `onCaughtUp` if that takes too long; in a turn, unless the raft group
        /// was given up.
        final Runnable onTimeout;

        final long deadlineMs;
        volatile boolean retry;

        CatchUpWait(Runnable onCaughtUp, @Nullable Runnable onNoLeader, Runnable onTimeout, long deadlineMs) {
            this.onCaughtUp = onCaughtUp;
            this.onNoLeader = onNoLeader;
            this.onTimeout = onTimeout;
            this.deadlineMs = deadlineMs;
        }
    }

    StreamReplicaManager(QueueDispatcher dispatcher, RaftGroup group, QueueMachine machine) {
        this.dispatcher = dispatcher;
        this.group = group;
        this.machine = machine;
    }

    // --- readers ---------------------------------------------------------------------------------

    /// Has a reader begin when it may. Any thread.
    ///
    /// @param start runs in a turn
    /// @param redirect runs in its place, on any thread, if this copy is none to read from at the
    ///     moment
    void startConsumer(StreamOffset from, Runnable start, Runnable redirect) {
        if (lagging || group.isPermanentlyFenced()) {
            redirect.run();
            return;
        }
        // What these mean does not depend on what came last: there may be no leader to ask.
        boolean independentOfTail = from instanceof StreamOffset.First || from instanceof StreamOffset.At;
        awaitCaughtUp(start, independentOfTail ? start : null, redirect);
    }

    /// The stream, for a reader that is new; `null` if it is deleted.
    @Nullable StreamReplica open(QueueView stream) {
        if (dispatcher.topology().queue(stream.id()) == null) {
            return null;
        }
        StreamReplica known = streams.get(stream.id());
        if (known == null) {
            known = new StreamReplica(dispatcher, stream);
            streams.put(stream.id(), known);
            known.updateState(machine.queue(stream.id()));
        }
        hasConsumers = true;
        markDirty(known);
        return known;
    }

    /// The stream, for who reads it; `null` if it is gone.
    @Nullable StreamReplica markAndGet(long id) {
        StreamReplica stream = streams.get(id);
        if (stream != null) {
            markDirty(stream);
        }
        return stream;
    }

    // --- what the copy hears ---------------------------------------------------------------------

    /// @param deleted ids of queues that are gone from the log
    void onApplied(Collection<QueueState> changed, Collection<Long> deleted) {
        if (!streams.isEmpty()) {
            deleted.forEach(id -> updateState(id, null));
            changed.forEach(state -> updateState(state.id(), state));
        }
    }

    private void updateState(long id, @Nullable QueueState state) {
        StreamReplica stream = streams.get(id);
        if (stream != null) {
            stream.updateState(state);
            markDirty(stream);
        }
    }

    /// Everything is as a snapshot has it.
    void onRestored() {
        streams.keySet().forEach(id -> updateState(id, machine.queue(id)));
    }

    /// These are deleted.
    void onDeleted(Collection<Long> deleted) {
        if (streams.isEmpty()) {
            return;
        }
        for (long id : deleted) {
            StreamReplica stream = streams.remove(id);
            if (stream != null) {
                dirty.remove(stream);
                stream.shutDown(QueueRejections.notFound(stream.view));
                dispatcher.reportReplicaStats(stream);
            }
        }
    }

    // --- turns -----------------------------------------------------------------------------------

    void markDirty(StreamReplica stream) {
        dirty.add(stream);
    }

    /// Whether a turn has something to do here.
    boolean hasWork() {
        return !dirty.isEmpty();
    }

    /// Gives away what can be given; returns whether there is more to do at once.
    boolean deliver() {
        if (dirty.isEmpty()) {
            return false;
        }
        for (StreamReplica stream : List.copyOf(dirty)) {
            dirty.remove(stream);
            QueueDispatcher.runSafely(
                    () -> {
                        if (stream.deliver()) {
                            dirty.add(stream);
                        }
                    });
            if (streams.get(stream.view.id()) == stream) {
                dispatcher.reportReplicaStats(stream);
            }
        }
        return !dirty.isEmpty();
    }

    // --- a copy that is behind -------------------------------------------------------------------

    /// See [CatchUpWait].
    private void awaitCaughtUp(Runnable onCaughtUp, @Nullable Runnable onNoLeader, Runnable onTimeout) {
        CatchUpWait catchUp = new CatchUpWait(onCaughtUp, onNoLeader, onTimeout, dispatcher.monotonicMs() + CATCH_UP_TIMEOUT_MS);
        waits.add(catchUp);
        requestReadIndex(catchUp);
    }

    private void requestReadIndex(CatchUpWait catchUp) {
        group.awaitReadable(
                () -> complete(catchUp, catchUp.onCaughtUp),
                reason -> {
                    if (catchUp.onNoLeader == null) {
                        catchUp.retry = true;
                    } else {
                        complete(catchUp, catchUp.onNoLeader);
                    }
                });
    }

    private void complete(CatchUpWait catchUp, Runnable callback) {
        if (!waits.remove(catchUp)) {
            return;
        }
        if (group.isPermanentlyFenced()) {
            // There are no turns any more.
            catchUp.onTimeout.run();
        } else {
            dispatcher.submit(callback);
        }
    }

    /// The ticker's thread.
    void tick(long nowMs) {
        for (CatchUpWait catchUp : waits) {
            if (catchUp.deadlineMs <= nowMs) {
                complete(catchUp, catchUp.onTimeout);
            } else if (catchUp.retry) {
                catchUp.retry = false;
                requestReadIndex(catchUp);
            }
        }
        if (group.isPermanentlyFenced()) {
            if (hasConsumers) {
                // Nobody else is here: there are no turns any more.
                redirectConsumers();
                dispatcher.flushOutboxes();
            }
        } else if ((hasConsumers || lagging) && !checkingLag && nowMs - lagCheckedAtMs >= LAG_CHECK_INTERVAL_MS) {
            lagCheckedAtMs = nowMs;
            checkingLag = true;
            // Where there is no leader nobody has more to give.
            awaitCaughtUp(this::onLagCheckPassed, this::onLagCheckPassed, this::redirectConsumers);
        }
    }

    private void onLagCheckPassed() {
        checkingLag = false;
        lagging = false;
        hasConsumers = streams.values().stream().anyMatch(StreamQueue::hasReaders);
    }

    /// Its readers go on elsewhere.
    private void redirectConsumers() {
        checkingLag = false;
        lagging = true;
        hasConsumers = false;
        for (StreamReplica stream : streams.values()) {
            stream.shutDown(dispatcher.inaccessibleRejection(stream.view));
            dispatcher.reportReplicaStats(stream);
        }
        streams.clear();
        dirty.clear();
    }
}
