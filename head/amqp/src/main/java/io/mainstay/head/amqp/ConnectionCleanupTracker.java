package io.mainstay.head.amqp;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// Clients that are gone and that still hold something: an exclusive queue, a place among the connections of a user. Who comes right after them, most often
/// the same client, waits for their end in place of being refused. Thread-safe.
final class ConnectionCleanupTracker {

    /// Longer than any end takes while the node is well.
    private static final long MAX_WAIT_MS = 5_000;

    /// An event loop looks at its sockets between two timers, and only then.
    private static final long TIMER_MS = 1;

    private final Set<CompletableFuture<Void>> pendingCleanups = ConcurrentHashMap.newKeySet();

    /// A client is gone.
    ///
    /// @param done completes when nothing is left of what it held
    void register(CompletableFuture<Void> done) {
        pendingCleanups.add(done);
        done.whenComplete((ignored, error) -> pendingCleanups.remove(done));
    }

    /// Looks at all sockets, and waits for the ends of those that are closed by now.
    ///
    /// @param callerLoop event loop of who waits: the others lie beside it
    /// @param then runs on any thread, after [#MAX_WAIT_MS] at the latest
    void awaitCleanup(EventExecutor callerLoop, Runnable then) {
        EventExecutorGroup parent = callerLoop.parent();
        EventExecutorGroup loops = parent == null ? callerLoop : parent;
        List<CompletableFuture<Void>> polled = new ArrayList<>();
        loops.forEach(loop -> polled.add(awaitSocketPoll(loop)));
        allOf(polled)
                .thenCompose(ignored -> allOf(pendingCleanups))
                .completeOnTimeout(null, MAX_WAIT_MS, TimeUnit.MILLISECONDS)
                .whenComplete((ignored, error) -> then.run());
    }

    private static CompletableFuture<Void> allOf(Collection<CompletableFuture<Void>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
    }

    /// Completes when the loop has asked the system for closed sockets, after this call, and has told their connections.
    private static CompletableFuture<Void> awaitSocketPoll(EventExecutor loop) {
        CompletableFuture<Void> polled = new CompletableFuture<>();
        Runnable last = () -> loop.execute(() -> polled.complete(null));
        try {
            loop.schedule(
                    () -> loop.schedule(last, TIMER_MS, TimeUnit.MILLISECONDS),
                    TIMER_MS,
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            polled.complete(null);
        }
        return polled;
    }
}
