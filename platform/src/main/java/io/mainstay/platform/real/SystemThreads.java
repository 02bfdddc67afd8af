package io.mainstay.platform.real;

import io.mainstay.platform.Threads;
import io.mainstay.platform.TimerService;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Implements [Threads] with daemon platform threads and virtual threads.
public final class SystemThreads implements Threads {

    private static final Logger LOG = LoggerFactory.getLogger(SystemThreads.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public Handle start(String name, Runnable body) {
        return new ThreadHandle(platformThread(name, logFailures(name, body)), () -> {});
    }

    @Override
    public Handle startVirtual(String name, Runnable body) {
        return new ThreadHandle(
                Thread.ofVirtual().name(name).start(logFailures(name, body)), () -> {});
    }

    private static Thread platformThread(String name, Runnable body) {
        return Thread.ofPlatform().daemon().name(name).start(body);
    }

    @Override
    public Handle every(String name, Duration period, Runnable work) {
        return every(
                name,
                period,
                period,
                () -> {
                    work.run();
                    return true;
                });
    }

    @Override
    public Ticker every(
            String name, Duration period, Supplier<Duration> idle, BooleanSupplier work) {
        PeriodicTask periodic = new PeriodicTask(name, period, idle, work);
        return new TickerHandle(
                new ThreadHandle(platformThread(name, periodic), periodic::stop), periodic);
    }

    private record TickerHandle(ThreadHandle started, PeriodicTask periodic) implements Ticker {
        @Override
        public void wakeUp() {
            periodic.wakeUp(started.thread);
        }

        @Override
        public void close() {
            started.close();
        }
    }

    private static final class PeriodicTask implements Runnable {
        private final String name;
        private final long period;
        private final Supplier<Duration> idle;
        private final BooleanSupplier work;
        private volatile boolean busy = true;
        private volatile boolean stopping;

        PeriodicTask(String name, Duration period, Supplier<Duration> idle, BooleanSupplier work) {
            this.name = name;
            this.period = period.toNanos();
            this.idle = idle;
            this.work = work;
        }

        @Override
        public void run() {
            long last = System.nanoTime();
            while (!stopping) {
                long interval = busy ? period : idle.get().toNanos();
                long dueAt = TimerService.nextCall(last, interval);
                long wait = dueAt - System.nanoTime();
                if (wait > 0) {
                    LockSupport.parkNanos(wait);
                    continue;
                }
                // A wake-up from here on triggers another call.
                busy = false;
                if (call()) {
                    busy = true;
                }
                // Missed calls are not made up.
                last = Math.max(dueAt, System.nanoTime() - period);
            }
        }

        private boolean call() {
            try {
                return work.getAsBoolean();
            } catch (RuntimeException e) {
                LOG.error("Periodic task {} failed", name, e);
                return true;
            }
        }

        void wakeUp(Thread thread) {
            if (!busy) {
                busy = true;
                LockSupport.unpark(thread);
            }
        }

        void stop() {
            stopping = true;
        }
    }

    private static Runnable logFailures(String name, Runnable body) {
        return () -> {
            try {
                body.run();
            } catch (RuntimeException e) {
                LOG.error("Thread {} failed", name, e);
            }
        };
    }

    /// @param stopSignal signals the thread's body to stop
    private record ThreadHandle(Thread thread, Runnable stopSignal) implements Handle {
        @Override
        public void close() {
            stopSignal.run();
            LockSupport.unpark(thread);
            try {
                if (thread != Thread.currentThread() && !thread.join(STOP_TIMEOUT)) {
                    LOG.warn("Thread {} did not stop within {}", thread.getName(), STOP_TIMEOUT);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
