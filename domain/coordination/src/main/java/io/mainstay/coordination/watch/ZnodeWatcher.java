package io.mainstay.coordination.watch;

/// The owner of watches, usually a connection. Compared by identity.
public interface ZnodeWatcher {

    /// Receives an event. The publishing thread calls this under a lock, before it publishes the
    /// change, so queue the event for your own thread and return.
    ///
    /// That thread must call [WatchManager#markNotified] before it notifies its client. It must
    /// send the notification before the client can see the new tree in any other way.
    void onEvent(WatchEvent event);

    /// Returns the watching session, or 0 if there is none.
    default long owner() {
        return 0;
    }
}
