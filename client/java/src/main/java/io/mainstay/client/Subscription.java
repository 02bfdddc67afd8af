package io.mainstay.client;

import java.time.Duration;
import java.util.function.Consumer;

/// A subscription to changes of one service. Thread-safe; [#view] is lock-free.
public interface Subscription extends AutoCloseable {

    String service();

    /// Returns the current view. Costs one volatile read.
    ServiceView view();

    /// Waits for the first view of the service, from a node or from the cache file.
    ///
    /// @return the view; its freshness is `UNKNOWN` if the wait timed out
    /// @throws InterruptedException if the thread was interrupted
    ServiceView awaitKnown(Duration atMost) throws InterruptedException;

    /// Calls `listener` with the current view, and again after each change. A slow listener
    /// receives only the latest view. If a listener throws, the exception is logged and the
    /// listener stays registered. All listeners of a client share one thread.
    Subscription onChange(Consumer<ServiceView> listener);

    /// Stops notifying the listeners. Closing the last subscription to a service also unsubscribes
    /// on the node. Idempotent.
    @Override
    void close();
}
