package io.mainstay.kernel.runtime;

import io.mainstay.platform.TimerService;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// One term in which this node leads a raft group. Thread-safe.
///
/// @param <M> the state machine
/// @param <R> its reply type
public final class LeaderContext<M, R> {

    /// The result of a lifecycle hook that holds nothing but timers.
    public static final AutoCloseable NOTHING_TO_CLOSE = () -> {};

    private final Replica<M, R> replica;
    private final int term;
    private final TimerService timers;
    private final Scope scope;
    private volatile @Nullable Supplier<CompletableFuture<?>> preparation;

    LeaderContext(Replica<M, R> replica, int term, TimerService timers, Scope scope) {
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

    /// Sets the work that runs on the apply thread before a planned transfer of the leadership; see
    /// [io.mainstay.kernel.group.RaftGroup.LeadershipListener#prepareTransfer].
    public void beforeTransfer(Supplier<CompletableFuture<?>> work) {
        preparation = work;
    }

    CompletableFuture<?> prepareTransfer() {
        Supplier<CompletableFuture<?>> work = preparation;
        if (work == null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> prepared = new CompletableFuture<>();
        Runnable done = () -> prepared.complete(true);
        replica.group()
                .execute(
                        () -> {
                            var _ = work.get().thenRun(done);
                        },
                        done);
        return prepared;
    }

    Scope scope() {
        return scope;
    }
}
