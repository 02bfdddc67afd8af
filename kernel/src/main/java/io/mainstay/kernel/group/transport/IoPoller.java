package io.mainstay.kernel.group.transport;

/// The network thread that reads and writes raft frames, which also hosts the driver. Waking
/// another thread for each incoming and outgoing frame would double its cost. No I/O happens while
/// the driver works.
public interface IoPoller {

    /// Runs `driver` on the network thread. Until it returns, that thread does I/O only in [#poll].
    /// Called once.
    void runDriver(Runnable driver);

    /// Reads incoming frames and sends queued ones. Driver thread only.
    ///
    /// @param nanos max time to wait for input or for a [#wakeup]; 0 or less does not wait
    void poll(long nanos);

    /// Ends the current wait in [#poll], or else the next one. Any thread.
    void wakeup();

    /// Sends queued frames now instead of in the next [#poll]. Any thread.
    void flush();
}
