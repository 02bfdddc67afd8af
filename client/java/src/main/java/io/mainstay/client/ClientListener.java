package io.mainstay.client;

import java.time.Duration;

/// Receives connection events. Called on the client's callback thread.
public interface ClientListener {

    /// Called when the connection's phase or its `problem` changes.
    default void onState(ClientState state) {}

    /// Called after this process was paused for about `length`. Views are stale until the node
    /// responds again. Instances whose leases expired during the pause are registered again
    /// automatically.
    default void onPause(Duration length) {}
}
