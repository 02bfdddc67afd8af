package io.mainstay.messaging.queue.leader;

import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/// What a [QueueDispatcher] is asked to do in its turns, in order. Requests wait until this node
/// leads the raft group; what waits for that too long is refused.
final class DispatcherInbox {

    /// What clients ask of queues that nobody leads waits so long: a group that can be rebuilt is back in a second or two.
    private static final long LEADER_WAIT_TIMEOUT_MS = 10_000;

    private static final long NEVER = -1;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /// Written on the apply thread, to `true` with the inbox locked only.
    private volatile boolean leader;

    /// Since when the ticker sees that this node does not lead the group.
    private long notLeaderSinceMs = NEVER;

    enum Kind {
        ORDINARY,
        /// Of something that was there before this node led the group, or before a session: others wait for it.
        RESUME,
        /// Of something that is gone with the leadership: waits for nobody.
        TEARDOWN,
        /// Waits for nobody, nor for what clients have in hand.
        URGENT
    }

    private record Request(Runnable work, Runnable reject, Kind kind) implements Runnable {

        /// Refuses it, if all are to be refused or it waits for nobody.
        boolean rejectIf(boolean all) {
            if (all || kind == Kind.TEARDOWN || kind == Kind.URGENT) {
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

    /// Whether this node leads the group. Any thread.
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

    /// Runs with the next turn, whoever leads. Any thread.
    void add(Runnable work) {
        tasks.add(work);
    }

    /// Runs once this node leads the group. Any thread.
    ///
    /// @param reject runs in the place of `work`, on any thread
    void add(Runnable work, Runnable reject, Kind kind) {
        tasks.add(new Request(work, reject, kind));
    }

    /// Refuses what nobody will do. The ticker's thread.
    ///
    /// @param nowMs monotonic
    /// @param noLeadershipExpected whether this node will not lead the group soon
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
        boolean all = nowMs - notLeaderSinceMs >= LEADER_WAIT_TIMEOUT_MS || noLeadershipExpected.getAsBoolean();
        synchronized (tasks) {
            // Locked: of what one session asked, either all is done by the new leader, or what came
            // before its farewell knows of it.
            if (!leader) {
                tasks.removeIf(work -> work instanceof Request request && request.rejectIf(all));
            }
        }
    }

    /// Does what can be done. Apply thread.
    ///
    /// @param recovering what clients have in hand is not known yet: only what tells it is done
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
                    || leader && (request.kind == Kind.RESUME || request.kind == Kind.URGENT)) {
                iterator.remove();
                QueueDispatcher.runSafely(work);
            }
        }
    }
}
