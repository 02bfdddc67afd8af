package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.transport.IoPoller;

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

/// Signals an idle owner thread that it has work. A signal that comes before the wait is not lost.
/// Stops the thread without an interrupt, which would close its file channels.
///
/// The work runs in iterations, one at a time under a lock. Another thread may [mark][#markPending]
/// work as pending and then [run it inline][#tryRunInline] while the owner is idle, which saves a
/// context switch. An event loop may [register][#registerInlineWorker] as an *inline worker* to do
/// so always.
public final class WorkSignal {

    /// There is no work.
    private static final int IDLE = 0;

    /// There is work, and an inline worker will do it at the end of its iteration. Other callers
    /// may still wake the owner thread.
    private static final int CLAIMED = 1;

    /// There is work, and either the owner thread was woken or the signaling thread does it.
    private static final int SIGNALED = 2;

    private final AtomicInteger state = new AtomicInteger(IDLE);
    private final ThreadLocal<@Nullable InlineWorker> inlineWorkers = new ThreadLocal<>();

    /// Fair, so that a busy owner does not starve [#runExclusively].
    private final ReentrantLock workLock = new ReentrantLock(true);

    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile @Nullable Thread thread;

    /// Whether the owner thread is waiting or about to. Otherwise it checks [#state] before it
    /// waits, and an unpark would only cause a spare iteration.
    private volatile boolean waiting;

    private volatile boolean stopping;
    private BooleanSupplier inlineAllowed = () -> false;
    private Runnable inlineWork = () -> {};

    /// The poller in which the owner thread waits, if it also does network I/O.
    private volatile @Nullable IoPoller poller;

    /// An event loop that runs the owner thread's work at the end of its own iterations.
    private final class InlineWorker implements Runnable {
        private final Executor afterIteration;
        private boolean scheduled;
        private @Nullable Future<?> timer;

        InlineWorker(Executor afterIteration) {
            this.afterIteration = afterIteration;
        }

        /// Claims the new work; returns false if the owner thread must be woken for it.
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

    /// Enables inline workers. Call before this object is shared with other threads.
    ///
    /// @param allowed whether they may currently run the work
    /// @param work the work that they run
    void allowInlineWork(BooleanSupplier allowed, Runnable work) {
        inlineAllowed = allowed;
        inlineWork = work;
    }

    /// Registers the calling thread as an inline worker. From now on, instead of waking the owner
    /// thread, it runs the work at the end of its own iteration.
    ///
    /// @param afterIteration runs a task on the calling thread, after its current iteration
    void registerInlineWorker(Executor afterIteration) {
        if (inlineWorkers.get() == null) {
            inlineWorkers.set(new InlineWorker(afterIteration));
        }
    }

    /// Schedules another run on the calling inline worker, replacing its earlier timer. Returns
    /// false if it does not support timers.
    boolean scheduleInlineTimer(long nanos) {
        InlineWorker worker = inlineWorkers.get();
        return worker != null && worker.scheduleTimer(nanos);
    }

    /// Cancels the timer of [#scheduleInlineTimer].
    void cancelInlineTimer() {
        InlineWorker worker = inlineWorkers.get();
        if (worker != null) {
            worker.cancelTimer();
        }
    }

    /// Sets the poller in which the owner thread waits. Call before the thread starts.
    void setPoller(IoPoller ioPoller) {
        poller = ioPoller;
    }

    /// Registers the owner thread, which calls this first.
    void onThreadStarted() {
        thread = Thread.currentThread();
    }

    void wake() {
        InlineWorker worker = inlineWorkers.get();
        if (worker == null || !worker.tryClaim()) {
            wakeThread();
        }
    }

    /// Wakes the owner thread, even if the caller is an inline worker.
    void wakeThread() {
        if (state.getAndSet(SIGNALED) != SIGNALED) {
            unparkIfWaiting();
        }
    }

    /// Marks work as pending without a wake-up. The caller must then call [#tryRunInline] or
    /// [#wakeIfPending].
    void markPending() {
        state.set(SIGNALED);
    }

    /// Wakes the owner thread if work is pending.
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

    /// Runs pending work, if any, on the calling thread. Returns false if another thread is running
    /// an iteration.
    boolean tryRunInline(Runnable work) {
        if (workLock.hasQueuedThreads() || !workLock.tryLock()) {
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

    /// Runs a short task on the calling thread, between iterations.
    void runExclusively(Runnable task) {
        workLock.lock();
        try {
            task.run();
        } finally {
            workLock.unlock();
        }
    }

    /// Fails unless the caller is in an iteration or an exclusive task. Any thread passes before
    /// the owner has started and once it is stopping.
    void checkOwner() {
        Thread owner = thread;
        if (owner != null && !stopping && !workLock.isHeldByCurrentThread()) {
            throw new Check.InvariantViolation(
                    "thread %s used state that belongs to thread %s"
                            .formatted(Thread.currentThread().getName(), owner.getName()));
        }
    }

    /// Runs one iteration on the owner thread.
    long runIteration(LongSupplier work) {
        workLock.lock();
        try {
            return work.getAsLong();
        } finally {
            workLock.unlock();
        }
    }

    /// Waits for a signal, at most `nanos`. Work that an inline worker has claimed is left to it.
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

    /// Clears the signal and returns whether it was set.
    public boolean consumeSignal() {
        return state.getAndSet(IDLE) != IDLE;
    }

    boolean isStopping() {
        return stopping;
    }

    /// Reports that the owner thread has stopped. That thread calls this last.
    void onThreadStopped() {
        stopped.countDown();
    }

    /// Asks the owner thread to stop and waits for it.
    ///
    /// @return false if it did not stop within ten seconds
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
