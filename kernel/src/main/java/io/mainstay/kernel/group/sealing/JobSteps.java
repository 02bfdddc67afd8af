package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Platform;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// Runs the steps of background jobs on the threads that they need. No step waits for another, so
/// the simulation runs the same code on its one thread. Thread-safe.
final class JobSteps {
    private record SyncWaiter(long position, CompletableFuture<Boolean> synced) {}

    final Platform platform;
    final Journal journal;
    final SegmentPolicy policy;
    private final LongAdder applyNanos = new LongAdder();
    private final Queue<SyncWaiter> waiters = new ConcurrentLinkedQueue<>();

    JobSteps(Platform platform, Journal journal, SegmentPolicy policy) {
        this.platform = platform;
        this.journal = journal;
        this.policy = policy;
    }

    long now() {
        return platform.clock().nanoTime();
    }

    /// Runs a step that may block, and completes with the future that it returns.
    <T> CompletableFuture<T> onIoThread(Callable<CompletableFuture<T>> step) {
        CompletableFuture<CompletableFuture<T>> result = new CompletableFuture<>();
        platform.threads().start("mainstay-segments", () -> complete(result, step));
        return result.thenCompose(next -> next);
    }

    /// Runs a step on the replica's apply thread. Fails if the replica was fenced or rebuilt.
    <T> CompletableFuture<T> onApplyThread(SealingSource source, Callable<T> step) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Consumer<String> fail = reason -> result.completeExceptionally(new IOException(reason));
        source.owner()
                .whenApplied(
                        -1,
                        () -> {
                            if (source.hasValidState()) {
                                complete(result, () -> timed(step));
                            } else {
                                fail.accept("the raft group is out of service");
                            }
                        },
                        fail);
        return result;
    }

    private <T> T timed(Callable<T> step) throws Exception {
        long start = now();
        T result = step.call();
        applyNanos.add(now() - start);
        return result;
    }

    /// Returns the total time that steps have taken from apply threads.
    long applyNanos() {
        return applyNanos.sum();
    }

    private static <T> void complete(CompletableFuture<T> result, Callable<T> step) {
        try {
            result.complete(step.call());
        } catch (Exception | Error e) {
            result.completeExceptionally(e);
        }
    }

    /// Completes once the journal is durable up to a position.
    CompletableFuture<Boolean> whenSynced(long position) {
        SyncWaiter waiter = new SyncWaiter(position, new CompletableFuture<>());
        waiters.add(waiter);
        pollSync();
        return waiter.synced;
    }

    void pollSync() {
        for (SyncWaiter first = waiters.peek();
                first != null && first.position <= journal.synced();
                first = waiters.peek()) {
            waiters.remove(first);
            first.synced.complete(true);
        }
    }

    static String describe(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
        return cause instanceof IOException
                ? String.valueOf(cause.getMessage())
                : String.valueOf(cause);
    }
}
