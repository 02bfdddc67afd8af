package io.mainstay.it.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// Clients that run in the background and account for every acknowledged write.
public interface CheckedLoad extends AutoCloseable {

    /// @param interval the time between two operations of one client
    void start(Duration interval) throws Exception;

    /// Returns the number of successes for each kind of operation. The kinds are fixed once the
    /// load has started. Thread-safe, and does not block.
    Map<String, Long> progress();

    /// Describes the latest errors that the clients saw, to explain a lack of progress.
    default String lastFailures() {
        return "not recorded";
    }

    /// Notes what has been acknowledged so far. The result makes [#verify] accept the loss of
    /// everything later, and must run while the cluster is down. Empty if this load cannot.
    default Optional<Runnable> mark() {
        return Optional.empty();
    }

    /// Stops writing, and waits for the writes in flight.
    void stop() throws Exception;

    /// Compares the cluster's state with the acknowledged writes. Called after [#stop].
    void verify() throws Exception;
}
