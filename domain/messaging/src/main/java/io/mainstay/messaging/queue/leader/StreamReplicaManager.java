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

/// Serves a raft group's streams to this node's clients from the local replica, regardless of the
/// leader. All replicas have the same messages at the same offsets, and expose them once they are
/// committed.
///
/// A consumer starts when the replica has everything that was confirmed before it subscribed. If
/// the replica keeps lagging, for example after a long downtime, its consumers move to the leader.
/// A leader change does not affect them.
///
/// Apply thread only, except where noted.
final class StreamReplicaManager {

    /// A replica that takes longer than this to catch up does not serve reads.
    private static final long CATCH_UP_TIMEOUT_MS = 20_000;

    /// The interval between lag checks, while the replica has consumers or is lagging.
    private static final long LAG_CHECK_INTERVAL_MS = 1_000;

    private final QueueDispatcher dispatcher;
    private final RaftGroup group;
    private final QueueMachine machine;

    /// The streams that have had a consumer on this node, by id.
    private final Map<Long, StreamReplica> streams = new LinkedHashMap<>();

    /// The streams with work for the next iteration.
    private final Set<StreamReplica> dirty = new LinkedHashSet<>();

    private final Queue<CatchUpWait> waits = new ConcurrentLinkedQueue<>();

    /// Whether any stream has a consumer. Read by the ticker thread.
    private volatile boolean hasConsumers;

    /// Whether the last check found the replica far behind. If so, it accepts no new consumers.
    private volatile boolean lagging;

    private volatile boolean checkingLag;
    private long lagCheckedAtMs;

    /// Waits for the replica to apply everything that was committed when the wait began.
    private static final class CatchUpWait {
        final Runnable onCaughtUp;

        /// Runs in an iteration if there is no leader to supply the read index. If `null`, the
        /// request is retried.
        final @Nullable Runnable onNoLeader;

        /// Runs instead of `onCaughtUp` after the timeout. Runs in an iteration, unless the raft
        /// group is permanently fenced.
        final Runnable onTimeout;

        /// Runs instead of all others, on any thread, if the replica is removed.
        final Runnable onRemoved;

        final long deadlineMs;
        volatile boolean retry;

        CatchUpWait(
                Runnable onCaughtUp,
                @Nullable Runnable onNoLeader,
                Runnable onTimeout,
                Runnable onRemoved,
                long deadlineMs) {
            this.onRemoved = onRemoved;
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

    // --- consumers ------------------------------------------------------------------------------

    /// Starts a consumer once the replica has caught up. Any thread.
    ///
    /// @param start runs in an iteration
    /// @param redirect runs instead, on any thread, if the replica cannot serve reads at the moment
    void startConsumer(StreamOffset from, Runnable start, Runnable redirect) {
        if (lagging || group.isPermanentlyFenced()) {
            redirect.run();
            return;
        }
        // The other offsets also work without a leader.
        awaitCaughtUp(start, dependsOnTail(from) ? null : start, redirect, redirect);
    }

    static boolean dependsOnTail(StreamOffset from) {
        return !(from instanceof StreamOffset.First || from instanceof StreamOffset.At);
    }

    /// Runs `task` in an iteration once the replica has everything that is confirmed now, or else
    /// `failed` on any thread. Any thread.
    void whenCaughtUp(Runnable task, Runnable failed) {
        awaitCaughtUp(task, null, failed, failed);
    }

    /// Returns the stream for a new consumer; `null` if it is deleted.
    @Nullable StreamReplica open(QueueView stream) {
        if (dispatcher.context().topologyView().queue(stream.id()) == null) {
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

    /// Returns the stream of an existing consumer and marks it dirty; `null` if it no longer
    /// exists.
    @Nullable StreamReplica markAndGet(long id) {
        StreamReplica stream = streams.get(id);
        if (stream != null) {
            markDirty(stream);
        }
        return stream;
    }

    // --- state machine events -------------------------------------------------------------------

    /// @param deleted the ids of queues that were deleted from the state machine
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

    /// Called after the state was restored from a snapshot.
    void onRestored() {
        streams.keySet().forEach(id -> updateState(id, machine.queue(id)));
    }

    /// Cancels the consumers of deleted streams.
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

    // --- iterations -----------------------------------------------------------------------------

    void markDirty(StreamReplica stream) {
        dirty.add(stream);
    }

    /// Returns whether any stream has work for an iteration.
    boolean hasWork() {
        return !dirty.isEmpty();
    }

    /// Delivers as many messages as possible. Returns whether more work is ready at once.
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

    // --- replica lag ----------------------------------------------------------------------------

    /// See [CatchUpWait].
    private void awaitCaughtUp(
            Runnable onCaughtUp,
            @Nullable Runnable onNoLeader,
            Runnable onTimeout,
            Runnable onRemoved) {
        CatchUpWait catchUp =
                new CatchUpWait(
                        onCaughtUp,
                        onNoLeader,
                        onTimeout,
                        onRemoved,
                        dispatcher.context().monotonicMs() + CATCH_UP_TIMEOUT_MS);
        waits.add(catchUp);
        requestReadIndex(catchUp);
    }

    private void requestReadIndex(CatchUpWait catchUp) {
        group.awaitReadable(
                () -> complete(catchUp, catchUp.onCaughtUp),
                reason -> {
                    if (group.isRemoved()) {
                        complete(catchUp, catchUp.onRemoved);
                    } else if (catchUp.onNoLeader == null) {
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
        if (isStopped()) {
            // A permanently fenced group runs no more iterations.
            catchUp.onTimeout.run();
        } else {
            dispatcher.requestOnReplica(callback, catchUp.onRemoved);
        }
    }

    /// Ticker thread only.
    void tick(long nowMs) {
        for (CatchUpWait catchUp : waits) {
            if (catchUp.deadlineMs <= nowMs) {
                complete(catchUp, catchUp.onTimeout);
            } else if (catchUp.retry) {
                catchUp.retry = false;
                requestReadIndex(catchUp);
            }
        }
        if (isStopped()) {
            if (hasConsumers) {
                // Safe on this thread: no more iterations run.
                redirectConsumers();
                dispatcher.flushOutboxes();
            }
        } else if ((hasConsumers || lagging)
                && !checkingLag
                && nowMs - lagCheckedAtMs >= LAG_CHECK_INTERVAL_MS) {
            lagCheckedAtMs = nowMs;
            checkingLag = true;
            // Without a leader, no other node could deliver more, so the check passes.
            awaitCaughtUp(
                    this::onLagCheckPassed,
                    this::onLagCheckPassed,
                    this::redirectConsumers,
                    () -> {});
        }
    }

    /// Any thread.
    boolean needsTicks() {
        return hasConsumers || !waits.isEmpty();
    }

    /// A replica that is being removed is fenced too, but may still be in its last iteration.
    private boolean isStopped() {
        return group.isPermanentlyFenced() && !group.isRemoved();
    }

    /// Sends all consumers to the leader. Any thread, after the last iteration.
    void onReplicaRemoved() {
        waits.forEach(catchUp -> complete(catchUp, catchUp.onRemoved));
        redirectConsumers();
        dispatcher.flushOutboxes();
    }

    private void onLagCheckPassed() {
        checkingLag = false;
        lagging = false;
        hasConsumers = streams.values().stream().anyMatch(StreamQueue::hasReaders);
    }

    /// Marks the replica as lagging and cancels its consumers, which resume on the leader.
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
