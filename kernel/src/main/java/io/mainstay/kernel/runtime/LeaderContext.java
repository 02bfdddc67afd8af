package io.mainstay.kernel.runtime;

import java.time.Duration;

/// One term in which this node leads a raft group. Thread-safe.
///
/// @param <M> the state machine
/// @param <R> its reply type
public final class LeaderContext<M, R> {

    /// The result of a lifecycle hook that holds nothing but timers.
    public static final AutoCloseable NOTHING_TO_CLOSE = () -> {};

    private final Replica<M, R> replica;
    private final int term;
    private final ServiceTimers timers;
    private final Scope scope;

    LeaderContext(Replica<M, R> replica, int term, ServiceTimers timers, Scope scope) {
        this.replica = replica;
        this.term = term;
        this.timers = timers;
        this.scope = scope;
    }

    public Replica<M, R> replica() {
        return replica;
    }

    public int term() {
        return term;
    }

    /// Runs a short task periodically until the term ends; see [ServiceRuntime#every].
    public void every(Duration period, Runnable task) {
        scope.add(timers.every(period, task));
    }
}
