package io.mainstay.platform;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Named threads and periodic work; the simulation runs both on its one thread in virtual time.
///
/// Nobody interrupts a thread that was started here: an interrupt closes the file that the thread is reading, under everybody else who uses it.
public interface Threads {

    /// Starts a platform thread. It is a daemon: the process ends by its shutdown order, not by waiting for threads.
    Handle start(String name, Runnable body);

    /// Calls `work` every `period` on a thread of its own until closed. A late call is not made up for. An exception is
    /// logged under `name` and the next call still comes.
    Handle every(String name, Duration period, Runnable work);

    /// As the other one, but only every `idle` as long as the last call said that there is nothing
    /// to do. Whoever has something to do [hurries][Ticker#wakeUp] it.
    ///
    /// @param work returns whether it is to be called again after `period`
    default Ticker every(String name, Duration period, Duration idle, BooleanSupplier work) {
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

    /// A virtual thread for blocking administrative work.
    Handle startVirtual(String name, Runnable body);

    /// A started thread or periodic work.
    interface Handle extends AutoCloseable {
        /// Waits up to ten seconds for its end. Periodic work is not called again; a thread must have been told by its owner, by a flag or a last piece of
        /// work.
        @Override
        void close();
    }

    /// Periodic work that rests when there is none.
    interface Ticker extends Handle {

        /// The next call comes within the short period. Cheap, any thread.
        void wakeUp();
    }
}
