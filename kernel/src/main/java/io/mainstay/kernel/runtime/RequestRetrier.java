package io.mainstay.kernel.runtime;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.platform.Clock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Repeats a request while its raft group changes its leader or moves. The first retry is
/// immediate, and the others run on the timer thread. Thread-safe.
final class RequestRetrier {
    /// Longer than an election.
    static final long MAX_WAIT_MS = 5_000;

    /// Further requests fail without a retry.
    private static final int MAX_WAITING = 4_096;

    private final Clock clock;

    /// Guarded by this object, like `closed`.
    private List<Request<?>> waiting = new ArrayList<>();

    private boolean closed;

    RequestRetrier(Clock clock) {
        this.clock = clock;
    }

    /// @param idempotent whether to retry after an unknown result too. The final result is then
    ///     never `Unknown`
    /// @param attempt makes one attempt. A rejection with [Reason#NOT_LEADER] causes another
    <A> void run(
            long waitMs,
            boolean idempotent,
            Consumer<Consumer<Result<A>>> attempt,
            Consumer<Result<A>> done) {
        long deadline =
                clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(waitMs, MAX_WAIT_MS));
        new Request<>(deadline, idempotent, attempt, done).send();
    }

    private final class Request<A> {
        private final long deadline;
        private final boolean idempotent;
        private final Consumer<Consumer<Result<A>>> attempt;
        private final Consumer<Result<A>> done;
        private volatile boolean retried;

        Request(
                long deadline,
                boolean idempotent,
                Consumer<Consumer<Result<A>>> attempt,
                Consumer<Result<A>> done) {
            this.deadline = deadline;
            this.idempotent = idempotent;
            this.attempt = attempt;
            this.done = done;
        }

        void send() {
            attempt.accept(this::onResult);
        }

        private void onResult(Result<A> result) {
            if (result instanceof Result.Rejected<A>(var reason, String message)
                    && reason == Reason.NOT_LEADER) {
                retry(message);
            } else if (idempotent && result instanceof Result.Unknown<A>(String message)) {
                retry(message);
            } else {
                done.accept(result);
            }
        }

        private void retry(String message) {
            if (clock.nanoTime() - deadline >= 0) {
                fail(message);
            } else if (!retried) {
                retried = true;
                send();
            } else if (!enqueue(this)) {
                fail(message);
            }
        }

        void fail(String message) {
            done.accept(new Result.Rejected<>(Reason.UNAVAILABLE, message));
        }
    }

    private synchronized boolean enqueue(Request<?> request) {
        return !closed && waiting.size() < MAX_WAITING && waiting.add(request);
    }

    private synchronized List<Request<?>> takeWaiting() {
        List<Request<?>> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }

    void tick() {
        takeWaiting().forEach(Request::send);
    }

    void close() {
        synchronized (this) {
            closed = true;
        }
        takeWaiting().forEach(request -> request.fail("The node is stopping"));
    }
}
