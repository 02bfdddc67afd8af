package io.mainstay.messaging.queue.session;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.ingress.CommitCommandSender;
import io.mainstay.messaging.queue.ingress.CommitCommandSender.Decision;
import io.mainstay.messaging.queue.ingress.UploadIdGenerator;
import io.mainstay.messaging.queue.session.MultiGroupCommit.Step;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Commits a transaction in several raft groups, in all or in none.
///
/// 1. All groups but one prepare their steps.
/// 2. That one, the *decider*, applies its step and records the decision in the same entry.
/// 3. The others apply or discard their steps.
///
/// This coordinator has no durable state. If it stops, the groups' leaders finish the commit; see
/// `CommitRecovery`. Event loop only.
final class TwoPhaseCommit {

    private final CommitCommandSender sender;
    private final BiConsumer<Map<Integer, Step>, Consumer<Boolean>> runSteps;
    private final Consumer<Boolean> done;
    private final Map<Integer, Step> preparing;
    private final Step deciding;
    private final CommitRole decider;

    /// Requeues and the acks of streams. No log entry has them, so they follow the commit.
    private final Map<Integer, Step> following = new TreeMap<>();

    /// @param steps at least two, by raft group
    /// @param runSteps sends steps to their leaders, and reports whether all were applied
    TwoPhaseCommit(
            Map<Integer, Step> steps,
            CommitCommandSender sender,
            BiConsumer<Map<Integer, Step>, Consumer<Boolean>> runSteps,
            Consumer<Boolean> done) {
        this.sender = sender;
        this.runSteps = runSteps;
        this.done = done;
        int group = chooseDecider(steps);
        UploadIdGenerator ids = sender.ingresses().apply(group).uploadIds();
        this.preparing = new TreeMap<>(steps);
        this.deciding = Check.present(preparing.remove(group), "no step in raft group %d", group);
        this.decider =
                new CommitRole(
                        new CommitId(ids.process(), ids.next()),
                        group,
                        List.copyOf(preparing.keySet()));
    }

    /// Prefers a replicated group, and then one with acks. Those are not locked if this node fails.
    private static int chooseDecider(Map<Integer, Step> steps) {
        Comparator<Map.Entry<Integer, Step>> byKind =
                Comparator.comparing(step -> !GroupKind.SCRATCH.has(step.getKey()));
        return Collections.max(
                        steps.entrySet(),
                        byKind.thenComparing(step -> GroupKind.DATA.has(step.getKey()))
                                .thenComparingInt(step -> step.getValue().settles.size()))
                .getKey();
    }

    void start() {
        preparing.forEach(
                (group, step) -> {
                    step.role = new CommitRole(decider.id(), decider.decider(), List.of());
                    step.durability = CommitCommandSender.durabilityIn(group);
                    List<PendingSettlement> unlogged =
                            step.settles.stream().filter(TwoPhaseCommit::follows).toList();
                    if (step.settles.removeIf(TwoPhaseCommit::follows)) {
                        following.put(
                                group, new Step(List.of(), unlogged, Durability.LEADER_MEMORY));
                    }
                });
        runSteps.accept(preparing, this::onPrepared);
    }

    private static boolean follows(PendingSettlement item) {
        return !item.isLogged() && !item.isReject();
    }

    private void onPrepared(boolean allPrepared) {
        if (!allPrepared) {
            onDecision(Decision.ABORTED);
            return;
        }
        deciding.role = decider;
        deciding.durability = CommitCommandSender.durabilityIn(decider.decider());
        runSteps.accept(
                Map.of(decider.decider(), deciding),
                applied -> {
                    if (applied) {
                        onDecision(Decision.COMMITTED);
                    } else {
                        // The entry may be in the log, or still reach it.
                        sender.abortIfUndecided(decider.id(), decider.decider(), this::onDecision);
                    }
                });
    }

    /// The client waits for the last phase, so that its next request sees the result.
    private void onDecision(Decision decision) {
        switch (decision) {
            case COMMITTED ->
                    sender.resolve(decider.id(), true, decider.prepared(), this::onCommitted);
            case ABORTED ->
                    sender.resolve(
                            decider.id(), false, decider.prepared(), _ -> done.accept(false));
            case UNKNOWN -> done.accept(false);
        }
    }

    private void onCommitted(boolean allResolved) {
        if (allResolved) {
            sender.forget(decider.id(), decider.decider());
        }
        runSteps.accept(following, _ -> done.accept(true));
    }
}
