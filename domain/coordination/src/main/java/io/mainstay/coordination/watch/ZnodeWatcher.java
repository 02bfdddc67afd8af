package io.mainstay.coordination.watch;

/// Somebody with watches, usually a connection. Compared by identity.
public interface ZnodeWatcher {

    /// Takes a note of an event. Called by the thread that shows changes, under a lock and before
    /// it shows this one: hand over to your own thread and return. That one says that the change is
    /// [heard of][WatchManager#notifiedZxid] before it tells its client, and tells it before the
    /// client sees the new tree otherwise.
    void onEvent(WatchEvent event);

    /// The session that watches; 0: none.
    default long owner() {
        return 0;
    }
}
