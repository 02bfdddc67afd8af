package io.mainstay.client.call;

import io.mainstay.client.call.GuardedCalls.Attempt;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// An attempt on a thread of its own, which its caller can leave. What it brings afterwards is closed, and its thread is interrupted.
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

    /// @param maxMs for the caller to wait; 0: for ever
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
            // It came at the last moment.
            closeQuietly(outcome.join());
        }
    }

    /// @return `false`: the caller is gone before it began
    private synchronized boolean tryStart() {
        runner = abandoned ? null : Thread.currentThread();
        return !abandoned;
    }

    /// @return `false`: nobody takes what came of it
    private synchronized boolean finish() {
        runner = null;
        if (abandoned) {
            // The interruption was for this attempt, not for the thread's next one.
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

    @SuppressWarnings("PMD.AvoidCatchingThrowable") // The caller gets it, whatever it is.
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

    @SuppressWarnings(
            "EmptyCatch") // Its connection is closed in any case, and nobody waits for it.
    static void closeQuietly(@Nullable Object response) {
        if (response instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception ignored) {
                // As above.
            }
        }
    }
}
