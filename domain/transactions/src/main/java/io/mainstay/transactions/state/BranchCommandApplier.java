package io.mainstay.transactions.state;

import static io.mainstay.transactions.state.TransactionMachine.conflict;

import io.mainstay.kernel.group.StateMachine.Applied;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand.ReportSaga;
import io.mainstay.transactions.command.GlobalTransactionCommand.UpdateBranch;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.command.TransactionReply.Conflict;
import io.mainstay.transactions.command.TransactionReply.Done;
import io.mainstay.transactions.command.TransactionReply.NotFound;

import java.util.ArrayList;
import java.util.List;

/// Applies the commands of a [TransactionMachine] in which participants add branches or report on
/// them. Apply thread only.
final class BranchCommandApplier {
    private final TransactionMachine machine;

    BranchCommandApplier(TransactionMachine machine) {
        this.machine = machine;
    }

    Applied<TransactionReply> register(String gid, TransactionBranch branch, long nowMs) {
        GlobalTransaction found = machine.find(gid);
        if (found == null) {
            return Applied.of(new NotFound());
        }
        if (found.status() != TransactionStatus.PREPARED || !found.mode().hasRegisteredBranches()) {
            return conflict(found, "given another branch");
        }
        if (found.branch(branch.id()).isPresent()) {
            return Applied.of(new Done(found));
        }
        int index = found.branches().size();
        if (index >= TransactionLimits.MAX_BRANCHES) {
            return conflict(found, "given more than %d branches".formatted(index));
        }
        if (found.mode() == TransactionMode.WORKFLOW) {
            List<TransactionBranch> branches = new ArrayList<>(found.branches());
            BranchLeg executed = branch.forward();
            branches.add(
                    branch.withLegs(
                            executed.ended(executed.state(), nowMs, executed.problem()),
                            branch.backward()));
            return machine.complete(new TransactionTransition(found.withBranches(branches), nowMs));
        }
        return append(found, branch, nowMs);
    }

    /// Appends a branch that is rolled back before the ones that came earlier.
    private Applied<TransactionReply> append(
            GlobalTransaction found, TransactionBranch branch, long nowMs) {
        int index = found.branches().size();
        List<TransactionBranch> branches = new ArrayList<>(found.branches());
        branches.add(
                new TransactionBranch(
                        branch.id(),
                        branch.payload(),
                        index == 0 ? List.of() : List.of(index - 1),
                        branch.forward(),
                        branch.backward()));
        return machine.complete(new TransactionTransition(found.withBranches(branches), nowMs));
    }

    /// Keeps the size of a reply to another node independent of the number of branches.
    static Applied<TransactionReply> withoutBranches(Applied<TransactionReply> applied) {
        return applied.reply() instanceof Done(var changed)
                ? new Applied<>(new Done(changed.withBranches(List.of())), applied.effects())
                : applied;
    }

    Applied<TransactionReply> addBranch(String gid, TransactionBranch branch, long nowMs) {
        GlobalTransaction found = machine.find(gid);
        if (found == null) {
            return Applied.of(new NotFound());
        }
        // A saga that is being recovered still executes steps.
        boolean isOpen =
                found.mode() == TransactionMode.STATE_MACHINE
                        ? found.hasEngine() && !hasEngineFinished(found)
                        : found.mode() == TransactionMode.XA
                                && found.status() == TransactionStatus.PREPARED;
        if (!isOpen) {
            return conflict(found, "given another branch");
        }
        if (found.branch(branch.id()).isPresent()) {
            return conflict(found, "given a second branch " + branch.id());
        }
        if (found.branches().size() >= TransactionLimits.MAX_ADDED_BRANCHES) {
            return conflict(
                    found, "given more than " + TransactionLimits.MAX_ADDED_BRANCHES + " branches");
        }
        return append(found, branch, nowMs);
    }

    Applied<TransactionReply> updateBranch(UpdateBranch update, long nowMs) {
        GlobalTransaction found = machine.find(update.gid());
        if (found == null) {
            return Applied.of(new NotFound());
        }
        TransactionBranch old = found.branch(update.id()).orElse(null);
        if (old == null || found.hasEnded() || old.forward().isDone() || old.backward().isDone()) {
            return Applied.of(
                    new Conflict(
                            found,
                            "Transaction %s has no open branch %s"
                                    .formatted(found.gid(), update.id())));
        }
        List<TransactionBranch> branches = new ArrayList<>(found.branches());
        branches.set(
                branches.indexOf(old),
                new TransactionBranch(
                        old.id(),
                        update.payload(),
                        old.predecessors(),
                        old.forward(),
                        old.backward()));
        return machine.complete(new TransactionTransition(found.withBranches(branches), nowMs));
    }

    Applied<TransactionReply> reportSaga(ReportSaga report, long nowMs) {
        GlobalTransaction found = machine.find(report.gid());
        if (found == null) {
            return Applied.of(new NotFound());
        }
        if (!found.hasEngine() || report.status() == TransactionStatus.PREPARED) {
            return conflict(found, "reported as a saga that is " + EnumLabels.of(report.status()));
        }
        boolean isForward = isForward(report.status());
        if (hasEngineFinished(found)) {
            return isForward == isForward(found.status())
                    ? Applied.of(new Done(found))
                    : conflict(found, "reported as " + EnumLabels.of(report.status()));
        }
        TransactionTransition transition = new TransactionTransition(found, nowMs);
        transition.onSagaReport(isForward, report.status().isFinal(), report.reason());
        return machine.complete(transition);
    }

    private static boolean isForward(TransactionStatus status) {
        return status == TransactionStatus.SUBMITTED || status == TransactionStatus.SUCCEEDED;
    }

    /// Whether a saga's direction is final.
    static boolean hasEngineFinished(GlobalTransaction saga) {
        return switch (saga.status()) {
            case PREPARED -> false;
            case SUBMITTED -> saga.branches().getFirst().forward().isDone();
            case ABORTING -> saga.branches().getFirst().backward().isDone();
            case SUCCEEDED, FAILED -> true;
        };
    }
}
