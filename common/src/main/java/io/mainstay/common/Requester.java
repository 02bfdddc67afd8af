package io.mainstay.common;

import org.jspecify.annotations.Nullable;

/// The client whose request the current thread is handling.
///
/// A write that waits through a failover is withdrawn once its client is gone. The client may have
/// written again at another node, and the earlier write would overwrite that.
@FunctionalInterface
public interface Requester {

    /// Bound by the shared HTTP and gRPC servers while they call a head's handler.
    ScopedValue<Requester> CURRENT = ScopedValue.newInstance();

    /// Whether the client has closed its connection or cancelled its request. Any thread.
    boolean isGone();

    /// Runs a handler, and attributes the writes that it makes on this thread to this client.
    default void run(Runnable handler) {
        ScopedValue.where(CURRENT, this).run(handler);
    }

    static @Nullable Requester current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }
}
