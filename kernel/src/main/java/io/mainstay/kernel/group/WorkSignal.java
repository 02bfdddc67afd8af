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

/// Wakes one thread that has nothing to do; a wake-up that comes before the wait is not lost. Stops
/// it without an interrupt, which would close the files that it works on.
///
/// The thread's work is done in turns, one at a time. Another thread may [mark][#markPending] that
/// there is some and then do it [itself][#tryRunInline] while this one rests, which saves both the
/// switch. A thread that works in turns of its own may do so always: it is a
/// [guest][#registerInlineWorker].
final class WorkSignal {

    /// There is no work.
    private static final int IDLE = 0;

    /// There is work, and a guest does it at the end of its turn. Whoever is in a hurry wakes the thread all the same.
    private static final int CLAIMED = 1;

    /// There is work, and the thread was woken, or whoever said so does it.
    private static final int SIGNALED = 2;

    private final AtomicInteger state = new AtomicInteger(IDLE);
    private final ThreadLocal<@Nullable InlineWorker> inlineWorkers = new ThreadLocal<>();
    private final ReentrantLock workLock = new ReentrantLock();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile @Nullable Thread thread;

    /// The thread waits, or is about to. Otherwise it looks at [#state] before it does, and a wake-up would only send it through one turn more.
    private volatile boolean waiting;

    private volatile boolean stopping;
    private BooleanSupplier inlineAllowed = () -> false;
    private Runnable inlineWork = () -> {};

    /// Where the thread waits, if it has frames to carry meanwhile.
    private volatile @Nullable IoPoller poller;

    /// Does the thread's work in turns of its own.
    private final class InlineWorker implements Runnable {
        private final Executor afterIteration;
        private boolean scheduled;
        private @Nullable Future<?> timer;

        InlineWorker(Executor afterIteration) {
            this.afterIteration = afterIteration;
        }

        /// There is work; false if the thread must be woken for it.
        boolean tryClaim() {
            if (state.get() == SIGNALED) {
                return true;
            }
            if (!scheduled && !inlineAllowed.getAsBoolean()) {
                return false;
            }
            state.compareAndSet(IDLE, CLAIMED);
            if (scheduled) {
                return true;
            }
            try {
                afterIteration.execute(this);
                scheduled = true;
                return true;
            } catch (RejectedExecutionException shuttingDown) {
                return false;
            }
        }

        @Override
        public void run() {
            scheduled = false;
            work();
        }

        private void work() {
            if (!tryRunInline(inlineWork)) {
                wakeIfPending();
            }
        }

        boolean scheduleTimer(long nanos) {
            cancelTimer();
            if (!(afterIteration instanceof ScheduledExecutorService timers)) {
                return false;
            }
            try {
                timer = timers.schedule(this::onTimer, nanos, TimeUnit.NANOSECONDS);
                return true;
            } catch (RejectedExecutionException shuttingDown) {
                return false;
            }
        }

        private void onTimer() {
            timer = null;
            state.compareAndSet(IDLE, CLAIMED);
            work();
        }

        void cancelTimer() {
            if (timer != null) {
                timer.cancel(false);
                timer = null;
            }
        }
    }

    /// Lets guests in; before anybody else knows this object.
    ///
    /// @param allowed whether they may do the thread's work at present
    /// @param work what they do
    void allowInlineWork(BooleanSupplier allowed, Runnable work) {
        inlineAllowed = allowed;
        inlineWork = work;
    }

    /// The calling thread does this thread's work from now on at the end of each of its own turns
    /// in which it would have woken it.
    ///
    /// @param afterIteration runs a task on the calling thread, after its present turn
    void registerInlineWorker(Executor afterIteration) {
        if (inlineWorkers.get() == null) {
            inlineWorkers.set(new InlineWorker(afterIteration));
        }
    }

    /// The calling guest has another turn after so long, in place of one that it wanted before; false if it has no timers.
    boolean scheduleInlineTimer(long nanos) {
        InlineWorker worker = inlineWorkers.get();
        return worker != null && worker.scheduleTimer(nanos);
    }

    /// The reverse of [#scheduleInlineTimer].
    void cancelInlineTimer() {
        InlineWorker worker = inlineWorkers.get();
        if (worker != null) {
            worker.cancelTimer();
        }
    }

    /// The thread waits there; before it begins.
    void setPoller(IoPoller ioPoller) {
        poller = ioPoller;
    }

    /// The thread's own first call.
    void onThreadStarted() {
        thread = Thread.currentThread();
    }

    void wake() {
        InlineWorker worker = inlineWorkers.get();
        if (worker == null || !worker.tryClaim()) {
            wakeThread();
        }
    }

    /// Wakes the thread itself, whoever calls.
    void wakeThread() {
        if (state.getAndSet(SIGNALED) != SIGNALED) {
            unparkIfWaiting();
        }
    }

    /// There is work; whoever says so does it [here][#tryRunInline] or [sees to it][#wakeIfPending]
    /// that the thread does.
    void markPending() {
        state.set(SIGNALED);
    }

    /// Wakes the thread if there is work for it.
    void wakeIfPending() {
        if (state.get() != IDLE) {
            state.set(SIGNALED);
            unparkIfWaiting();
        }
    }

    private void unparkIfWaiting() {
        if (waiting) {
            unparkOwner();
        }
    }

    private void unparkOwner() {
        IoPoller ioPoller = poller;
        if (ioPoller == null) {
            LockSupport.unpark(thread);
        } else {
            ioPoller.wakeup();
        }
    }

    /// Does the work on the calling thread, if there is any; false if the thread is at it.
    boolean tryRunInline(Runnable work) {
        if (!workLock.tryLock()) {
            return false;
        }
        try {
            if (!stopping && consumeSignal()) {
                work.run();
            }
            return true;
        } finally {
            workLock.unlock();
        }
    }

    /// Runs something short on the calling thread while nobody works.
    void runExclusively(Runnable task) {
        workLock.lock();
        try {
            task.run();
        } finally {
            workLock.unlock();
        }
    }

    /// Does the work on the thread itself.
    long runIteration(LongSupplier work) {
        workLock.lock();
        try {
            return work.getAsLong();
        } finally {
            workLock.unlock();
        }
    }

    /// Waits until woken, at most `nanos`. What a guest has promised is left to it.
    void await(long nanos) {
        waiting = true;
        long max = state.get() == SIGNALED ? 0 : nanos;
        IoPoller ioPoller = poller;
        if (ioPoller != null) {
            ioPoller.poll(max);
        } else if (max > 0) {
            LockSupport.parkNanos(this, max);
        }
        waiting = false;
        state.set(IDLE);
    }

    /// True if it was woken since the last call.
    boolean consumeSignal() {
        return state.getAndSet(IDLE) != IDLE;
    }

    boolean isStopping() {
        return stopping;
    }

    /// The thread's own last call.
    void onThreadStopped() {
        stopped.countDown();
    }

    /// Asks the thread to end and waits for it.
    ///
    /// @return false if it did not within ten seconds
    boolean stop() {
        stopping = true;
        state.set(SIGNALED);
        unparkOwner();
        try {
            return stopped.await(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
