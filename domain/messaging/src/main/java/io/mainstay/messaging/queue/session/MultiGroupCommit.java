package io.mainstay.messaging.queue.session;

import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.ingress.CommitCommandSender;
import io.mainstay.messaging.queue.ingress.PublishTargets;
import io.mainstay.messaging.queue.ingress.QueueIngress.TargetedMessage;
import io.mainstay.messaging.queue.leader.CommitResult;
import io.mainstay.messaging.queue.leader.LeaderSession;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/// Commits a transaction with one step per raft group that it touches.
///
/// Several steps use a [TwoPhaseCommit].
final class MultiGroupCommit {

    /// Larger steps run one after another, because each is encoded for its leader.
    private static final long MAX_PARALLEL_BYTES = 8 << 20;

    private final IntFunction<LeaderSession> leaders;
    private final Consumer<Runnable> eventLoop;
    private final Consumer<Boolean> done;

    /// The steps by raft group.
    private final Map<Integer, Step> steps = new TreeMap<>();

    /// Set if a step failed or a full queue rejected a message.
    private final AtomicBoolean failed = new AtomicBoolean();

    private final @Nullable CommitId xaPart;

    static final class Step {
        final List<TargetedMessage> messages;
        final List<Transaction.PendingSettlement> settles;

        /// The highest durability that any part of the step needs.
        Durability durability;

        /// `null` outside a two-phase commit.
        @Nullable CommitRole role;

        Step() {
            this(new ArrayList<>(), new ArrayList<>(), Durability.LEADER_MEMORY);
        }

        Step(
                List<TargetedMessage> messages,
                List<Transaction.PendingSettlement> settles,
                Durability durability) {
            this.messages = messages;
            this.settles = settles;
            this.durability = durability;
        }
    }

    /// @param leaders supplies the session's [LeaderSession] for a raft group
    /// @param eventLoop the session's event loop; if it has shut down, the commit stops and the
    ///     consumed messages are requeued
    /// @param done runs on the event loop, with whether everything was applied
    MultiGroupCommit(
            IntFunction<LeaderSession> leaders,
            Transaction transaction,
            boolean isSingleNode,
            LongSupplier delayStartMs,
            Consumer<Runnable> eventLoop,
            Consumer<Boolean> done) {
        this.leaders = leaders;
        this.eventLoop = eventLoop;
        this.done = done;
        this.xaPart = transaction.xaPart();
        for (Transaction.PendingPublish item : transaction.publishes()) {
            PublishTargets.split(item.message(), item.targets())
                    .forEach(part -> add(part, isSingleNode, delayStartMs));
        }
        for (Transaction.PendingSettlement item : transaction.settlements()) {
            Step step = step(item.queue().group());
            step.settles.add(item);
            if (item.queue().durable()) {
                step.durability = Durability.QUORUM_FSYNC;
            }
        }
    }

    private void add(PublishTargets.Part part, boolean isSingleNode, LongSupplier delayStartMs) {
        Step step = step(part.group());
        step.messages.add(
                new TargetedMessage(
                        part.message(),
                        PublishTargets.of(part.queues(), part.message().priority(), delayStartMs)));
        if (PublishTargets.durability(part.message(), part.queues(), isSingleNode)
                != Durability.LEADER_MEMORY) {
            step.durability = Durability.QUORUM_FSYNC;
        }
    }

    private Step step(int group) {
        return steps.computeIfAbsent(group, id -> new Step());
    }

    void start(CommitCommandSender sender) {
        if (steps.isEmpty()) {
            eventLoop.accept(() -> done.accept(true));
            return;
        }
        if (xaPart instanceof CommitId part) {
            steps.forEach(
                    (group, step) -> {
                        step.role = new CommitRole(part, CommitRole.XA, List.of());
                        step.durability = CommitCommandSender.durabilityIn(group);
                    });
        }
        if (steps.size() == 1 || xaPart != null) {
            run(steps, applied -> done.accept(applied && !failed.get()));
        } else {
            new TwoPhaseCommit(steps, sender, this::run, done).start();
        }
    }

    /// @param callback runs on the session's event loop, with whether all steps were applied,
    ///     ignoring rejections by full queues
    private void run(Map<Integer, Step> groupSteps, Consumer<Boolean> callback) {
        if (groupSteps.isEmpty()) {
            callback.accept(true);
            return;
        }
        if (groupSteps.size() > 1 && bodyBytesOf(groupSteps) > MAX_PARALLEL_BYTES) {
            TreeMap<Integer, Step> rest = new TreeMap<>(groupSteps);
            Map.Entry<Integer, Step> first = rest.pollFirstEntry();
            run(
                    Map.of(first.getKey(), first.getValue()),
                    applied -> run(rest, others -> callback.accept(applied && others)));
            return;
        }
        AtomicInteger remaining = new AtomicInteger(groupSteps.size());
        AtomicBoolean allApplied = new AtomicBoolean(true);
        groupSteps.forEach(
                (group, step) ->
                        leaders.apply(group)
                                .commit(
                                        step.messages,
                                        step.settles,
                                        step.durability,
                                        step.role,
                                        result -> {
                                            if (result != CommitResult.DONE) {
                                                failed.set(true);
                                            }
                                            if (result != CommitResult.DONE
                                                    && result != CommitResult.REJECTED) {
                                                allApplied.set(false);
                                            }
                                            if (remaining.decrementAndGet() == 0) {
                                                eventLoop.accept(
                                                        () -> callback.accept(allApplied.get()));
                                            }
                                        }));
    }

    private static long bodyBytesOf(Map<Integer, Step> groupSteps) {
        return groupSteps.values().stream()
                .flatMap(step -> step.messages.stream())
                .mapToLong(each -> each.message().bodyBytes())
                .sum();
    }
}
