package io.mainstay.head.messaging;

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

/// Tracks closed connections that still hold resources, such as an exclusive queue or a slot of a
/// user's connection limit. A client that connects right afterwards, usually the same one, waits
/// for the cleanup instead of being rejected. Thread-safe.
public final class ConnectionCleanupTracker {

    /// Longer than any cleanup takes on a healthy node.
    private static final long MAX_WAIT_MS = 5_000;

    /// An event loop is only certain to poll its sockets between two consecutive timers.
    private static final long TIMER_MS = 1;

    private final Set<CompletableFuture<Void>> pendingCleanups = ConcurrentHashMap.newKeySet();

    /// Registers a closed connection.
    ///
    /// @param done completes when the connection has released all its resources
    public void register(CompletableFuture<Void> done) {
        pendingCleanups.add(done);
        done.whenComplete((ignored, error) -> pendingCleanups.remove(done));
    }

    /// Lets every event loop poll its sockets, then waits for the cleanup of the connections found
    /// closed.
    ///
    /// @param callerLoop the caller's event loop; the other loops are in the same group
    /// @param then runs on any thread, after [#MAX_WAIT_MS] at the latest
    public void awaitCleanup(EventExecutor callerLoop, Runnable then) {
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

    /// Completes once the loop has polled the OS for closed sockets after this call and has
    /// notified their connections.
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
