package io.mainstay.platform;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Starts named threads and periodic tasks. The simulation runs both on its single thread in
/// virtual time.
///
/// Never interrupt a thread that was started here. An interrupt closes the file that the thread is
/// reading, for all its other users too.
public interface Threads {

    /// Starts a platform thread. It is a daemon, because the process exits through its shutdown
    /// sequence, not by waiting for threads.
    Handle start(String name, Runnable body);

    /// Calls `work` every `period` on a dedicated thread until closed. Missed calls are not made
    /// up. An exception is logged under `name` and does not stop later calls.
    Handle every(String name, Duration period, Runnable work);

    /// Calls `work` every `period` while it is busy, and only every `idle` otherwise. A producer of
    /// new work calls [Ticker#wakeUp].
    ///
    /// @param work returns whether it should be called again after `period`
    default Ticker every(String name, Duration period, Duration idle, BooleanSupplier work) {
        return every(name, period, () -> idle, work);
    }

    /// The same, with an idle interval that each call of `work` may change.
    default Ticker every(
            String name, Duration period, Supplier<Duration> idle, BooleanSupplier work) {
        Handle always =
                every(
                        name,
                        period,
                        () -> {
                            boolean unused = work.getAsBoolean();
                        });
        return new Ticker() {
            @Override
            public void wakeUp() {}

            @Override
            public void close() {
                always.close();
            }
        };
    }

    /// Starts a virtual thread for blocking administrative work.
    Handle startVirtual(String name, Runnable body);

    /// A handle to a started thread or periodic task.
    interface Handle extends AutoCloseable {
        /// Waits up to ten seconds for the thread to finish. A periodic task is not called again.
        /// The owner of a plain thread must already have signaled it to stop, with a flag or a
        /// final task.
        @Override
        void close();
    }

    /// A periodic task that slows down while it is idle.
    interface Ticker extends Handle {

        /// Schedules the next call within the short period. Cheap, and callable on any thread.
        void wakeUp();
    }
}
