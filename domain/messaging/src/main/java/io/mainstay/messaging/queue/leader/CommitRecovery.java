package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.ingress.CommitCommandSender;
import io.mainstay.messaging.queue.ingress.CommitCommandSender.Decision;
import io.mainstay.messaging.queue.state.PreparedTransactions;
import io.mainstay.messaging.queue.state.QueueMachine;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Finishes the two-phase commits whose coordinator has stopped.
///
/// A decider sends its remaining decisions to the other groups. A group whose transaction stays
/// prepared gets the decision from the decider, which aborts it if there is none. Both are safe
/// beside a coordinator that is only slow. Apply thread only.
final class CommitRecovery {

    private static final long CHECK_INTERVAL_MS = 500;

    /// A backup's cut waits for coordinators only. It must not miss a decision here while it has the
    /// transaction as prepared elsewhere.
    private static final long FORGET_DELAY_MS = 300_000;

    private static final long IN_DOUBT_MS = 60_000;

    private static final class Progress {
        final long sinceMs;
        long dueMs;
        boolean isResolved;

        Progress(long sinceMs, long dueMs) {
            this.sinceMs = sinceMs;
            this.dueMs = dueMs;
        }
    }

    private final QueueDispatcher dispatcher;
    private final DispatcherContext context;
    private final int group;
    private final QueueMachine machine;
    private final CommitCommandSender sender;
    private final Map<CommitId, Progress> progress = new HashMap<>();
    private boolean isScheduled;
    private volatile List<Integer> awaitedDeciders = List.of();

    CommitRecovery(QueueDispatcher dispatcher, int group, QueueMachine machine) {
        this.dispatcher = dispatcher;
        this.context = dispatcher.context();
        this.group = group;
        this.machine = machine;
        this.sender = new CommitCommandSender(context::forwardingIngress, dispatcher::submit);
    }

    /// Called in each iteration of the leader.
    void scheduleCheck() {
        if (!isScheduled && (!machine.prepared().isEmpty() || machine.decisions().hasCommitted())) {
            isScheduled = true;
            dispatcher.runAt(dispatcher.nowMs() + CHECK_INTERVAL_MS, this::check);
        }
    }

    private void check() {
        isScheduled = false;
        PreparedTransactions prepared = machine.prepared();
        Map<CommitId, List<Integer>> committed =
                new LinkedHashMap<>(machine.decisions().committed());
        progress.keySet().removeIf(id -> !prepared.contains(id) && !committed.containsKey(id));
        for (CommitId id : List.copyOf(prepared.ids())) {
            if (beginIfDue(id, context.preparedTimeoutMs()) instanceof Progress attempt) {
                fetchDecision(id, prepared.deciderOf(id), attempt);
            }
        }
        long cutoffMs = context.monotonicMs() - IN_DOUBT_MS;
        awaitedDeciders =
                prepared.ids().stream()
                        .filter(
                                id ->
                                        progress.get(id) instanceof Progress seen
                                                && seen.sinceMs < cutoffMs)
                        .map(prepared::deciderOf)
                        .distinct()
                        .toList();
        committed.forEach(
                (id, groups) -> {
                    if (beginIfDue(id, CHECK_INTERVAL_MS) instanceof Progress attempt) {
                        sendDecision(id, groups, attempt);
                    }
                });
    }

    List<Integer> awaitedDeciders() {
        return awaitedDeciders;
    }

    private @Nullable Progress beginIfDue(CommitId id, long firstDelayMs) {
        long nowMs = context.monotonicMs();
        Progress found =
                progress.computeIfAbsent(id, _ -> new Progress(nowMs, nowMs + firstDelayMs));
        if (found.dueMs > nowMs) {
            return null;
        }
        found.dueMs = Long.MAX_VALUE;
        return found;
    }

    private void fetchDecision(CommitId id, int decider, Progress attempt) {
        Consumer<Decision> apply =
                decision -> {
                    if (decision == Decision.UNKNOWN) {
                        continueAfter(
                                decider == CommitRole.XA ? context.preparedTimeoutMs() : 0,
                                attempt);
                    } else {
                        sender.resolve(
                                id,
                                decision == Decision.COMMITTED,
                                List.of(group),
                                _ -> continueAfter(0, attempt));
                    }
                };
        if (decider == CommitRole.XA) {
            context.findXaDecision(id, decision -> dispatcher.submit(() -> apply.accept(decision)));
        } else if (context.isLost(decider)) {
            apply.accept(Decision.ABORTED);
        } else {
            sender.abortIfUndecided(id, decider, apply);
        }
    }

    private void sendDecision(CommitId id, List<Integer> groups, Progress attempt) {
        if (attempt.isResolved) {
            sender.forget(id, group);
            continueAfter(FORGET_DELAY_MS, attempt);
            return;
        }
        sender.resolve(
                id,
                true,
                groups.stream().filter(other -> !context.isLost(other)).toList(),
                allResolved -> {
                    attempt.isResolved = allResolved;
                    continueAfter(allResolved ? FORGET_DELAY_MS : 0, attempt);
                });
    }

    private void continueAfter(long delayMs, Progress attempt) {
        attempt.dueMs = context.monotonicMs() + delayMs;
    }

    /// Called when this node loses leadership, which cancels its timers.
    void onLeadershipLost() {
        isScheduled = false;
        progress.clear();
        awaitedDeciders = List.of();
    }
}
