package io.mainstay.rocketmq.pop;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.pop.state.CursorView;
import io.mainstay.topics.api.CommittedOffset;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Finds out when one queue has messages for a subscription. Confined to the subscription's executor.
///
/// ```
/// IDLE → CHECKING the cursor → WATCHING for new messages → READY → TAKING → READY or IDLE
/// ```
///
/// A check goes to READY if an unacked message is visible, and to IDLE if the cursor is blocked.
final class QueuePoller {
    /// Bounds the delay until an expired invisibility, or an ack at another node, is noticed.
    private static final long RECHECK_MS = 500;

    private static final long QUIET_RECHECK_MS = 5_000;

    private enum State {
        IDLE,
        CHECKING,
        WATCHING,
        READY,
        TAKING
    }

    private final SubscriptionPoller subscription;
    private final GroupQueue queue;
    private final CursorStore store;
    private final Executor executor;
    private State state = State.IDLE;
    private long checkAtMs;

    /// The cursor's epoch; 0 if it must be aligned with the committed offset first.
    private long epoch;

    private boolean isSettledSinceCheck;
    private @Nullable CompletableFuture<Optional<PullResult>> watch;
    private @Nullable Throwable failure;

    QueuePoller(SubscriptionPoller subscription, GroupQueue queue) {
        this.subscription = subscription;
        this.queue = queue;
        this.store = subscription.consumers.store;
        this.executor = subscription.executor;
        this.checkAtMs = store.nowMs();
    }

    boolean isWorking() {
        return state == State.CHECKING || state == State.TAKING;
    }

    boolean isTaking() {
        return state == State.TAKING;
    }

    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    void onCommitted(CommittedOffset committed) {
        if (CursorStore.epochOf(committed) != epoch) {
            epoch = 0;
            if (watch != null) {
                watch.cancel(false);
            }
        }
    }

    void onSettled() {
        isSettledSinceCheck = true;
        poll();
    }

    void poll() {
        if (state != State.IDLE
                || (!isSettledSinceCheck && store.nowMs() - checkAtMs < 0)
                || !subscription.hasDemand()
                || isPulled()) {
            return;
        }
        state = State.CHECKING;
        isSettledSinceCheck = false;
        boolean aligns = epoch == 0;
        CompletableFuture<Boolean> aligned =
                aligns ? store.align(queue, subscription.group()) : completedFuture(true);
        var _ =
                aligned.thenComposeAsync(
                                isAligned ->
                                        isAligned
                                                ? view().thenComposeAsync(
                                                                cursor -> check(cursor, aligns),
                                                                executor)
                                                : pause(),
                                executor)
                        .whenCompleteAsync(this::onStep, executor);
    }

    private boolean isPulled() {
        return subscription.subscriptions.isPulled(queue.topic());
    }

    private CompletableFuture<CursorView> view() {
        return store.view(
                queue, subscription.topic().number(), subscription.subscriptions.otherFilters());
    }

    private CompletableFuture<Boolean> pause() {
        checkAtMs = store.nowMs() + RECHECK_MS;
        return completedFuture(false);
    }

    /// Returns whether the queue has messages.
    private CompletableFuture<Boolean> check(CursorView cursor, boolean wasAligned) {
        failure = null;
        epoch = wasAligned || cursor.epoch() == epoch ? cursor.epoch() : 0;
        if (epoch == 0) {
            return completedFuture(false);
        }
        if (new BatchTaker(subscription, queue, cursor).isBlocked()) {
            return pause();
        }
        if (!cursor.visible().isEmpty()) {
            return completedFuture(true);
        }
        // The first read does not wait, so that a request without a wait still gets the backlog.
        return probe(cursor, 0)
                .thenComposeAsync(
                        hasMessages -> {
                            if (hasMessages || epoch == 0) {
                                return completedFuture(hasMessages);
                            }
                            state = State.WATCHING;
                            checkAtMs = store.nowMs() + RECHECK_MS;
                            return probe(
                                    cursor,
                                    cursor.floor() < cursor.next() ? RECHECK_MS : QUIET_RECHECK_MS);
                        },
                        executor);
    }

    private CompletableFuture<Boolean> probe(CursorView cursor, long waitMs) {
        watch =
                subscription
                        .group()
                        .tryRead(
                                new PullRequest(
                                        queue.topic(),
                                        queue.index(),
                                        cursor.next(),
                                        1,
                                        1,
                                        MessageFilter.ALL,
                                        waitMs),
                                _ -> false,
                                CompletableFuture.allOf());
        return watch.thenApply(read -> read.isEmpty() || read.get().nextOffset() != cursor.next());
    }

    /// Completes the waiter if it gets messages. The queue must be ready.
    CompletableFuture<?> serve(SubscriptionPoller.Waiter waiter) {
        state = State.TAKING;
        checkAtMs = store.nowMs();
        return view().thenComposeAsync(cursor -> take(cursor, waiter), executor)
                .whenCompleteAsync(this::onStep, executor);
    }

    private CompletableFuture<Boolean> take(CursorView cursor, SubscriptionPoller.Waiter waiter) {
        BatchTaker taker = new BatchTaker(subscription, queue, cursor);
        if (epoch == 0 || cursor.epoch() != epoch || isPulled() || taker.isBlocked()) {
            return completedFuture(false);
        }
        return taker.take(waiter)
                .thenApplyAsync(
                        outcome -> {
                            if (outcome == BatchTaker.Outcome.STALLED) {
                                checkAtMs = store.nowMs() + ServiceRuntime.TICK.toMillis();
                            }
                            return outcome == BatchTaker.Outcome.MORE;
                        },
                        executor);
    }

    private void onStep(@Nullable Boolean hasMessages, @Nullable Throwable error) {
        watch = null;
        if (error != null && !(error.getCause() instanceof CancellationException)) {
            failure = error;
            checkAtMs = store.nowMs() + RECHECK_MS;
        }
        if (Boolean.TRUE.equals(hasMessages)) {
            state = State.READY;
            subscription.onReady(this);
        } else {
            state = State.IDLE;
            poll();
        }
    }
}
