package io.mainstay.kernel.group;

/// The thread that reads and writes the frames of raft groups, as a place for their driver: a frame that had to wake another thread, on its way in and out, would cost twice as
/// much. While the driver works, frames wait.
public interface IoPoller {

    /// Runs `driver` on that thread, which carries frames only when it [is told to][#poll] until
    /// that ends. Once.
    void runDriver(Runnable driver);

    /// Takes what has come and sends what waits. The driver only.
    ///
    /// @param nanos how long it may wait for something to come, or to be [roused][#wakeup]; 0 or
    ///     less: not at all
    void poll(long nanos);

    /// Ends the present wait of [#poll], or the next one. Any thread.
    void wakeup();

    /// What was handed over leaves now, not with the next [#poll]. Any thread.
    void flush();
}
