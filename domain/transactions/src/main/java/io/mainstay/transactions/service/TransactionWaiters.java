package io.mainstay.transactions.service;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.command.TransactionReply;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Tracks the callers that wait for a transaction to end. A local replica reports changes as it
/// applies them. Without one, a waiter long-polls the group's leader. Thread-safe.
final class TransactionWaiters {
    private static final long POLL_MS = 1_000;

    /// Leaves room for the other RPCs between two nodes. Beyond half of it, polls return at once,
    /// so that slow transactions do not delay the waiters of others.
    private static final int MAX_POLLS = 256;

    @Encoded
    record Poll(String gid, long waitMs) {}

    static final RpcMethod<Poll, TransactionReply> AWAIT =
            new RpcMethod<>(
                    RpcMethod.Numbers.TRANSACTION_AWAIT,
                    POLL_MS + RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(Poll.class),
                    TransactionReply.CODEC);

    private static final class Waiter {
        final long deadlineNanos;
        final Consumer<GlobalTransaction> done;
        final AtomicBoolean isPolling = new AtomicBoolean();
        final AtomicBoolean isDone = new AtomicBoolean();
        volatile GlobalTransaction known;

        Waiter(GlobalTransaction known, long deadlineNanos, Consumer<GlobalTransaction> done) {
            this.known = known;
            this.deadlineNanos = deadlineNanos;
            this.done = done;
        }
    }

    private final Clock clock;
    private final TransactionLookup lookup;

    /// The lists are immutable.
    private final Map<String, List<Waiter>> byGid = new ConcurrentHashMap<>();

    private final Queue<Waiter> duePolls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger polls = new AtomicInteger();

    /// The calls of [#sendPolls] that its running invocation has yet to handle.
    private final AtomicInteger sendRequests = new AtomicInteger();

    private volatile @Nullable LeaderCalls leaders;

    TransactionWaiters(Clock clock, TransactionLookup lookup) {
        this.clock = clock;
        this.lookup = lookup;
    }

    void start(LeaderCalls calls) {
        leaders = calls;
        calls.serve(
                AWAIT,
                (_, poll, done) ->
                        onPoll(poll, outcome -> done.accept(new Result.Applied<>(outcome))));
    }

    private void onPoll(Poll poll, Consumer<TransactionReply> done) {
        GlobalTransaction current = lookup.findLocal(poll.gid);
        if (current == null) {
            done.accept(new TransactionReply.NotFound());
        } else {
            add(
                    current,
                    Duration.ofMillis(poll.waitMs),
                    latest -> done.accept(new TransactionReply.Done(latest)));
        }
    }

    void add(GlobalTransaction known, Duration timeout, Consumer<GlobalTransaction> done) {
        if (known.hasEnded()) {
            done.accept(known);
            return;
        }
        Waiter waiter = new Waiter(known, clock.nanoTime() + timeout.toNanos(), done);
        byGid.merge(
                known.gid(),
                List.of(waiter),
                (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
        // The transaction may have ended before the waiter was added.
        check(waiter);
    }

    private static boolean shouldNotify(GlobalTransaction transaction) {
        return transaction.hasEnded() || transaction.isAwaitingRetry();
    }

    void onChange(GlobalTransaction transaction) {
        if (!byGid.isEmpty() && shouldNotify(transaction)) {
            byGid.getOrDefault(transaction.gid(), List.of())
                    .forEach(waiter -> update(waiter, transaction));
        }
    }

    /// Ignores the older versions that a lagging replica reports.
    private void update(Waiter waiter, GlobalTransaction current) {
        if (current.changedMs() >= waiter.known.changedMs()) {
            waiter.known = current;
            if (shouldNotify(current)) {
                finish(waiter, current);
            }
        }
    }

    private void finish(Waiter waiter, GlobalTransaction latest) {
        if (waiter.isDone.getAndSet(true)) {
            return;
        }
        byGid.computeIfPresent(
                latest.gid(),
                (_, all) ->
                        all.size() == 1
                                ? null
                                : all.stream().filter(each -> each != waiter).toList());
        waiter.done.accept(latest);
    }

    /// Expires waiters, and polls for those without a local replica.
    void tick() {
        byGid.values().forEach(waiters -> waiters.forEach(this::check));
    }

    private void check(Waiter waiter) {
        GlobalTransaction local = lookup.findLocal(waiter.known.gid());
        if (local != null) {
            update(waiter, local);
        }
        if (clock.nanoTime() - waiter.deadlineNanos >= 0) {
            finish(waiter, waiter.known);
        } else if (local == null && !waiter.isPolling.getAndSet(true)) {
            duePolls.add(waiter);
            sendPolls();
        }
    }

    /// Runs on one thread at a time, and does not recurse if a poll completes immediately.
    private void sendPolls() {
        if (sendRequests.getAndIncrement() > 0) {
            return;
        }
        do {
            while (polls.get() < MAX_POLLS && duePolls.poll() instanceof Waiter waiter) {
                if (!waiter.isDone.get()) {
                    poll(waiter);
                }
            }
        } while (sendRequests.decrementAndGet() > 0);
    }

    private void poll(Waiter waiter) {
        String gid = waiter.known.gid();
        Poll poll = new Poll(gid, polls.incrementAndGet() <= MAX_POLLS / 2 ? POLL_MS : 0);
        Check.present(leaders, "the leader calls of a started node")
                .callIdempotent(
                        lookup.groupOf(gid),
                        AWAIT,
                        poll,
                        result -> {
                            polls.decrementAndGet();
                            waiter.isPolling.set(false);
                            if (result
                                    instanceof Result.Applied(TransactionReply.Done(var current))) {
                                update(waiter, current);
                            }
                            sendPolls();
                        });
    }
}
