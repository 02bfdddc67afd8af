package io.mainstay.client.call;

import io.mainstay.client.call.GuardedCalls.Attempt;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// One attempt of a call to a service. It runs on its own thread, so that the caller can abandon
/// it. Abandoning interrupts the thread and closes any late response.
final class AbandonableAttempt<T> implements Runnable {

    private final Attempt<T> attempt;
    private final GuardedCall call;
    private final CompletableFuture<T> outcome = new CompletableFuture<>();
    private @Nullable Thread runner;
    private boolean abandoned;

    private AbandonableAttempt(Attempt<T> attempt, GuardedCall call) {
        this.attempt = attempt;
        this.call = call;
    }

    /// @param maxMs the caller's timeout; 0 for none
    static <T> T run(
            Attempt<T> attempt, String service, long maxMs, GuardedCall call, Executor executor)
            throws IOException {
        AbandonableAttempt<T> started = new AbandonableAttempt<>(attempt, call);
        call.retain();
        try {
            executor.execute(started);
        } catch (RuntimeException rejected) {
            call.release();
            throw rejected;
        }
        try {
            return maxMs == 0
                    ? started.outcome.get()
                    : started.outcome.get(maxMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException timedOut) {
            started.abandon();
            throw new CallTimeoutException(service, maxMs);
        } catch (InterruptedException interruption) {
            started.abandon();
            throw GuardedCalls.interrupted(interruption);
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            if (cause instanceof IOException exception) {
                throw exception;
            }
            if (cause instanceof RuntimeException exception) {
                throw exception;
            }
            throw new IOException(cause);
        }
    }

    private synchronized void abandon() {
        abandoned = true;
        if (runner != null) {
            runner.interrupt();
        } else if (outcome.isDone() && !outcome.isCompletedExceptionally()) {
            // The response arrived just as the caller abandoned the attempt.
            closeQuietly(outcome.join());
        }
    }

    /// @return `false` if the attempt was abandoned before it started
    private synchronized boolean tryStart() {
        runner = abandoned ? null : Thread.currentThread();
        return !abandoned;
    }

    /// @return `false` if the attempt was abandoned, so its result is discarded
    private synchronized boolean finish() {
        runner = null;
        if (abandoned) {
            // Clear the interrupt: it was meant for this attempt, not for the thread's next task.
            Thread.interrupted();
        }
        return !abandoned;
    }

    @Override
    public void run() {
        try {
            if (tryStart()) {
                runAndComplete();
            }
        } finally {
            call.release();
        }
    }

    @SuppressWarnings("PMD.AvoidCatchingThrowable") // Every throwable is handed to the caller.
    private void runAndComplete() {
        T response;
        try {
            response = attempt.run();
        } catch (Throwable failed) {
            finish();
            outcome.completeExceptionally(failed);
            return;
        }
        synchronized (this) {
            if (finish()) {
                outcome.complete(response);
                return;
            }
        }
        closeQuietly(response);
    }

    // The connection is closed regardless, and no caller is waiting for the response.
    @SuppressWarnings("EmptyCatch")
    static void closeQuietly(@Nullable Object response) {
        if (response instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception ignored) {
                // See the comment on the method.
            }
        }
    }
}
