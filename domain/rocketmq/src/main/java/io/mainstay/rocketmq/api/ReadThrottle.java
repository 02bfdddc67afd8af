package io.mainstay.rocketmq.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Limits the reads of one client, so that the long polls that one message wakes do not all load it at once. As an executor, it decodes their messages.
public interface ReadThrottle extends Executor {
    /// Starts a read once the client can take its result.
    ///
    /// @param read returns a future that completes when the result has been handed over
    default void admit(Supplier<CompletableFuture<?>> read) {
        var _ = read.get();
    }

    /// Reserves memory for a large response, until the client has read it. A further call replaces the size.
    ///
    /// @param retry runs once the memory is reserved, if the result is false
    default boolean tryAcquireLarge(int bytes, Runnable retry) {
        return true;
    }

    /// Ends the reservation of a request that has nothing large to send after all.
    default void releaseLarge() {}

    /// Runs a task once the messages that were handed over have left the heap.
    default void afterUse(Runnable task) {
        execute(task);
    }
}
