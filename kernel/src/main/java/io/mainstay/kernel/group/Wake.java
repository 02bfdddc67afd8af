package io.mainstay.kernel.group;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Wakes one thread that has nothing to do; a wake-up that comes before the wait is not lost. Stops it without an interrupt, which
/// would close the files that it works on.
///
/// The thread's work is done in turns, one at a time. Another thread may [mark][#mark] that there is some and then do it [itself][#here] while this one
/// rests, which saves both the switch. A thread that works in turns of its own may do so always: it is a [guest][#invite].
final class Wake {

    /// There is no work.
    private static final int RESTS = 0;

    /// There is work, and a guest does it at the end of its turn. Whoever is in a hurry wakes the thread all the same.
    private static final int PROMISED = 1;

    /// There is work, and the thread was woken, or whoever said so does it.
    private static final int AWAKE = 2;

    private final AtomicInteger state = new AtomicInteger(RESTS);
    private final ThreadLocal<@Nullable Guest> guests = new ThreadLocal<>();
    private final ReentrantLock turn = new ReentrantLock();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable Thread thread;

    /// The thread waits, or is about to. Otherwise it looks at [#state] before it does, and a wake-up would only send it through one turn more.
    private volatile boolean waits;

    private volatile boolean stopping;
    private BooleanSupplier welcome = () -> false;
    private Runnable guestWork = () -> {};

    /// Where the thread waits, if it has frames to carry meanwhile.
    private volatile @Nullable Carrier carrier;

    /// Does the thread's work in turns of its own.
    private final class Guest implements Runnable {
        private final Executor endOfTurn;
        private boolean noted;
        private @Nullable Future<?> timer;

        Guest(Executor endOfTurn) {
            this.endOfTurn = endOfTurn;
        }

        /// There is work; false if the thread must be woken for it.
        boolean takes() {
            if (state.get() == AWAKE) {
                return true;
            }
            if (!noted && !welcome.getAsBoolean()) {
                return false;
            }
            state.compareAndSet(RESTS, PROMISED);
            if (noted) {
                return true;
            }
            try {
                endOfTurn.execute(this);
                noted = true;
                return true;
            } catch (RejectedExecutionException ending) {
                return false;
            }
        }

        @Override
        public void run() {
            noted = false;
            work();
        }

        private void work() {
            if (!here(guestWork)) {
                pass();
            }
        }

        boolean comesAgain(long nanos) {
            staysAway();
            if (!(endOfTurn instanceof ScheduledExecutorService timers)) {
                return false;
            }
            try {
                timer = timers.schedule(this::timeIsOver, nanos, TimeUnit.NANOSECONDS);
                return true;
            } catch (RejectedExecutionException ending) {
                return false;
            }
        }

        private void timeIsOver() {
            timer = null;
            state.compareAndSet(RESTS, PROMISED);
            work();
        }

        void staysAway() {
            if (timer != null) {
                timer.cancel(false);
                timer = null;
            }
        }
    }

    /// Lets guests in; before anybody else knows this object.
    ///
    /// @param now whether they may do the thread's work at present
    /// @param work what they do
    void welcomeGuests(BooleanSupplier now, Runnable work) {
        welcome = now;
        guestWork = work;
    }

    /// The calling thread does this thread's work from now on at the end of each of its own turns in which it would have woken it.
    ///
    /// @param endOfTurn runs a task on the calling thread, after its present turn
    void invite(Executor endOfTurn) {
        if (guests.get() == null) {
            guests.set(new Guest(endOfTurn));
        }
    }

    /// The calling guest has another turn after so long, in place of one that it wanted before; false if it has no timers.
    boolean guestComesAgain(long nanos) {
        Guest guest = guests.get();
        return guest != null && guest.comesAgain(nanos);
    }

    /// The reverse of [#guestComesAgain].
    void guestStaysAway() {
        Guest guest = guests.get();
        if (guest != null) {
            guest.staysAway();
        }
    }

    /// The thread waits there; before it begins.
    void waitAt(Carrier frames) {
        carrier = frames;
    }

    /// The thread's own first call.
    void begin() {
        thread = Thread.currentThread();
    }

    void wake() {
        Guest guest = guests.get();
        if (guest == null || !guest.takes()) {
            wakeThread();
        }
    }

    /// Wakes the thread itself, whoever calls.
    void wakeThread() {
        if (state.getAndSet(AWAKE) != AWAKE) {
            unpark();
        }
    }

    /// There is work; whoever says so does it [here][#here] or [sees to it][#pass] that the thread does.
    void mark() {
        state.set(AWAKE);
    }

    /// Wakes the thread if there is work for it.
    void pass() {
        if (state.get() != RESTS) {
            state.set(AWAKE);
            unpark();
        }
    }

    private void unpark() {
        if (waits) {
            rouse();
        }
    }

    private void rouse() {
        Carrier frames = carrier;
        if (frames == null) {
            LockSupport.unpark(thread);
        } else {
            frames.rouse();
        }
    }

    /// Does the work on the calling thread, if there is any; false if the thread is at it.
    boolean here(Runnable work) {
        if (!turn.tryLock()) {
            return false;
        }
        try {
            if (!stopping && taken()) {
                work.run();
            }
            return true;
        } finally {
            turn.unlock();
        }
    }

    /// Runs something short on the calling thread while nobody works.
    void between(Runnable task) {
        turn.lock();
        try {
            task.run();
        } finally {
            turn.unlock();
        }
    }

    /// Does the work on the thread itself.
    long inTurn(LongSupplier work) {
        turn.lock();
        try {
            return work.getAsLong();
        } finally {
            turn.unlock();
        }
    }

    /// Waits until woken, at most `nanos`. What a guest has promised is left to it.
    void await(long nanos) {
        waits = true;
        long most = state.get() == AWAKE ? 0 : nanos;
        Carrier frames = carrier;
        if (frames != null) {
            frames.carry(most);
        } else if (most > 0) {
            LockSupport.parkNanos(this, most);
        }
        waits = false;
        state.set(RESTS);
    }

    /// True if it was woken since the last call.
    boolean taken() {
        return state.getAndSet(RESTS) != RESTS;
    }

    boolean stopping() {
        return stopping;
    }

    /// The thread's own last call.
    void end() {
        ended.countDown();
    }

    /// Asks the thread to end and waits for it.
    ///
    /// @return false if it did not within ten seconds
    boolean stop() {
        stopping = true;
        state.set(AWAKE);
        rouse();
        try {
            return ended.await(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
