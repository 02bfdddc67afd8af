package io.mainstay.client.internal;

/// The client's single-threaded event loop, with its clocks and randomness. Tests substitute a
/// virtual one.
public interface Loop {

    void execute(Runnable work);

    /// @return an action that cancels the task if it has not started
    Runnable schedule(long delayMs, Runnable work);

    /// Returns monotonic time.
    long nanoTime();

    /// Returns Unix time in ms, which may jump.
    long wallMs();

    /// Returns a uniform random value from 0 (inclusive) to 1 (exclusive).
    double random();
}
