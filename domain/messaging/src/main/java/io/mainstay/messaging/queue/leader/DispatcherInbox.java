package io.mainstay.messaging.queue.leader;

import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/// The ordered task queue of a [QueueDispatcher]. Requests wait until this node is the raft group's
/// leader, and are rejected if that takes too long.
final class DispatcherInbox {

    /// The time that client requests wait for a leader. A group that can be rebuilt recovers in a
    /// second or two.
    private static final long LEADER_WAIT_TIMEOUT_MS = 10_000;

    private static final long NEVER = -1;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /// Written on the apply thread. Set to `true` only while holding the lock on `tasks`.
    private volatile boolean leader;

    /// The time at which the ticker first saw that this node is not the leader.
    private long notLeaderSinceMs = NEVER;

    enum Kind {
        ORDINARY,
        /// Restores state from an earlier leader or session. Other requests wait for it.
        RESUME,
        /// Closes something that ends with the leadership anyway. Does not wait for a leader.
        TEARDOWN,
        /// Waits neither for a leader nor for the recovery of unacked messages.
        URGENT,
        /// Needs this replica, but not its leadership. Rejected only if the replica is removed.
        REPLICA
    }

    private record Request(Runnable work, Runnable reject, Kind kind) implements Runnable {

        /// Rejects the request if `all` is set or its kind does not wait for a leader.
        boolean rejectIf(boolean all) {
            if ((all && kind != Kind.REPLICA) || kind == Kind.TEARDOWN || kind == Kind.URGENT) {
                QueueDispatcher.runSafely(reject);
                return true;
            }
            return false;
        }

        @Override
        public void run() {
            work.run();
        }
    }

    /// Returns whether this node is the group's leader. Any thread.
    boolean isLeader() {
        return leader;
    }

    void onLeadershipGained() {
        synchronized (tasks) {
            leader = true;
        }
    }

    void onLeadershipLost() {
        leader = false;
    }

    boolean isEmpty() {
        return tasks.isEmpty();
    }

    /// Adds a task that runs in the next iteration, regardless of the leader. Any thread.
    void add(Runnable work) {
        tasks.add(work);
    }

    /// Adds a request that runs once this node is the leader. Any thread.
    ///
    /// @param reject runs instead of `work`, on any thread
    void add(Runnable work, Runnable reject, Kind kind) {
        tasks.add(new Request(work, reject, kind));
    }

    /// Rejects the requests that this node will not run. Ticker thread only.
    ///
    /// @param nowMs monotonic time
    /// @param noLeadershipExpected whether this node will not become the leader soon
    void rejectOverdue(long nowMs, BooleanSupplier noLeadershipExpected) {
        if (leader) {
            notLeaderSinceMs = NEVER;
            return;
        }
        if (notLeaderSinceMs == NEVER) {
            notLeaderSinceMs = nowMs;
        }
        if (tasks.isEmpty()) {
            return;
        }
        boolean all =
                nowMs - notLeaderSinceMs >= LEADER_WAIT_TIMEOUT_MS
                        || noLeadershipExpected.getAsBoolean();
        synchronized (tasks) {
            // The lock ensures that either the new leader runs all of a session's requests, or the
            // requests before its teardown see that the session has ended.
            if (!leader) {
                tasks.removeIf(work -> work instanceof Request request && request.rejectIf(all));
            }
        }
    }

    /// Rejects all requests and drops the other tasks, because no iteration will run. Any thread.
    void rejectAll() {
        while (true) {
            Runnable work;
            // The lock keeps the ticker from rejecting the same request.
            synchronized (tasks) {
                work = tasks.poll();
            }
            if (work == null) {
                return;
            }
            if (work instanceof Request request) {
                QueueDispatcher.runSafely(request.reject);
            }
        }
    }

    /// Runs the tasks that can run now. Apply thread only.
    ///
    /// @param recovering whether unacked messages are being recovered; ordinary requests then wait
    void run(boolean recovering) {
        if (leader && !recovering) {
            for (Runnable work = tasks.poll(); work != null; work = tasks.poll()) {
                QueueDispatcher.runSafely(work);
            }
            return;
        }
        for (Iterator<Runnable> iterator = tasks.iterator(); iterator.hasNext(); ) {
            Runnable work = iterator.next();
            if (!(work instanceof Request request)
                    || request.kind == Kind.REPLICA
                    || leader && (request.kind == Kind.RESUME || request.kind == Kind.URGENT)) {
                iterator.remove();
                QueueDispatcher.runSafely(work);
            }
        }
    }
}
