package io.mainstay.transactions.state;

import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransaction.AuditEntry;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionLimits;

import java.util.ArrayList;
import java.util.List;

/// One change of one global transaction, with everything that follows from it at once.
///
/// Something happens to it (an answer, a decision, or only time), then [#settle] does what can be done without waiting: it moves the status on and asks for calls.
/// The rules:
/// - A branch is completed when those in front of it are (a saga in order); what was reserved or prepared is confirmed all at once.
/// - It is undone when those behind it are, and only if it was called. A saga's action that is under way has to end first, so that it does not come after its
///   compensation.
/// - Only a saga's action, and the question to a message's sender, may fail. Everything else is tried until it is done.
final class TransactionTransition {

    private static final String CHECK_BRANCH = "00";

    /// The index of the engine among the branches of a [TransactionMode#STATE_MACHINE].
    private static final int ENGINE = 0;

    /// No further branch gets its first call while this many calls are in flight. A transaction
    /// with at most [TransactionLimits#MAX_BRANCHES] branches never waits for that.
    private static final int MAX_CALLS_IN_FLIGHT = TransactionLimits.MAX_BRANCHES;

    private final GlobalTransaction old;
    private final long nowMs;
    private final LegTable legs;
    private final TransactionDeadlines deadlines;
    private final List<BranchCall> calls = new ArrayList<>();
    private final List<AuditEntry> auditEntries;
    private TransactionStatus status;
    private String reason;

    TransactionTransition(GlobalTransaction old, long nowMs) {
        this.old = old;
        this.nowMs = nowMs;
        this.status = old.status();
        this.reason = old.reason();
        this.legs = new LegTable(old);
        this.deadlines = new TransactionDeadlines(old);
        this.auditEntries = new ArrayList<>(old.auditEntries());
    }

    // What happens.

    void submit() {
        status = TransactionStatus.SUBMITTED;
    }

    void abort(String cause) {
        // Nobody was called yet for a message: there is nothing to undo.
        status = old.mode() == TransactionMode.MESSAGE ? TransactionStatus.FAILED : TransactionStatus.ABORTING;
        reason = cause;
    }

    void stop(String cause) {
        endWith(TransactionStatus.FAILED, cause);
    }

    void endWith(TransactionStatus finalStatus, String cause) {
        status = finalStatus;
        reason = cause;
    }

    /// Follows the direction that a saga's engine reports. A call that waits for a retry keeps its
    /// backoff, because the engine also reports after each failed call.
    void onSagaReport(boolean isForward, boolean hasFinished, String cause) {
        if (isForward) {
            endWith(TransactionStatus.SUBMITTED, "");
        } else if (status != TransactionStatus.ABORTING || (!hasFinished && old.hasTimedOut())) {
            // After a timeout an engine may choose to go forward, but not once it has compensated.
            abort(cause);
        }
        if (hasFinished) {
            int number = isForward ? LegTable.forward(ENGINE) : LegTable.backward(ENGINE);
            legs.put(number, legs.get(number).ended(BranchLeg.State.SUCCEEDED, nowMs, ""));
        }
    }

    void addAuditEntry(AuditEntry entry) {
        auditEntries.add(entry);
    }

    /// False if nobody waits for that answer any more.
    boolean onCallResult(int number, int attempt, CallResult result) {
        BranchLeg leg = legs.find(number);
        if (leg == null || leg.state() != BranchLeg.State.CALLED || leg.attempts() != attempt) {
            return false;
        }
        // Its program has said what came of it, or says it later.
        boolean isWorkflow = old.mode() == TransactionMode.WORKFLOW;
        boolean mayFail =
                number == LegTable.CHECK && !isWorkflow
                        || LegTable.isForward(number) && old.mode() == TransactionMode.SAGA;
        BranchLeg updated =
                switch (result.kind()) {
                    case SUCCESS ->
                            isWorkflow
                                    ? scheduleRetry(leg, true, result)
                                    : leg.ended(BranchLeg.State.SUCCEEDED, nowMs, "");
                    case FAILURE ->
                            mayFail
                                    ? leg.ended(BranchLeg.State.FAILED, nowMs, result.problem())
                                    : scheduleRetry(leg, false, result);
                    case ONGOING -> scheduleRetry(leg, true, result);
                    case UNKNOWN -> scheduleRetry(leg, false, result);
                };
        legs.put(number, updated);
        if (number == LegTable.CHECK && status == TransactionStatus.PREPARED) {
            if (updated.state() == BranchLeg.State.SUCCEEDED) {
                submit();
            } else if (updated.state() == BranchLeg.State.FAILED) {
                abort("its sender says that it is not to be sent");
            }
        }
        TransactionPolicy policy = old.policy();
        if (mayFail
                && number != LegTable.CHECK
                && status == TransactionStatus.SUBMITTED
                && result.kind() == Kind.UNKNOWN
                && policy.retryLimit() > 0
                && updated.attempts() > policy.retryLimit()) {
            abort(
                    "branch %s had no result in %d tries: %s"
                            .formatted(branch(number).id(), updated.attempts(), result.problem()));
        }
        return true;
    }

    private BranchLeg scheduleRetry(BranchLeg leg, boolean isOngoing, CallResult result) {
        return BranchRetryBackoff.scheduleRetry(leg, old.policy(), old.number(), isOngoing, result, nowMs);
    }

    /// Calls at once what waits for another try. Returns how many do.
    int retryNow() {
        int count = 0;
        for (int number = 0; number < legs.count(); number++) {
            if (LegTable.isActiveIn(status, number) && legs.get(number).isAwaitingRetry()) {
                legs.put(number, legs.get(number).retriedNow(nowMs));
                count++;
            }
        }
        return count;
    }

    /// Takes what is asked of the branch now for done, if it has no result. False if there is nothing of the kind.
    boolean skip(String id, String cause) {
        for (int i = 0; i < old.branches().size(); i++) {
            int number = status == TransactionStatus.ABORTING ? LegTable.backward(i) : LegTable.forward(i);
            BranchLeg leg = legs.get(number);
            if (old.branches().get(i).id().equals(id)
                    && LegTable.isActiveIn(status, number)
                    && leg.isAwaitingRetry()) {
                legs.put(number, leg.ended(BranchLeg.State.SKIPPED, nowMs, cause));
                return true;
            }
        }
        return false;
    }

    // What follows.

    /// Does everything that can be done at this time.
    TransactionTransition settle() {
        boolean hasProgress = true;
        while (hasProgress) {
            hasProgress =
                    switch (status) {
                        case PREPARED -> settlePrepared();
                        case SUBMITTED -> settleSubmitted();
                        case ABORTING -> settleAborting();
                        case SUCCEEDED, FAILED -> false;
                    };
        }
        return this;
    }

    private boolean settlePrepared() {
        if (old.mode() == TransactionMode.WORKFLOW) {
            BranchLeg resume = legs.get(LegTable.CHECK);
            if (resume.isDue(nowMs) && (resume.isAwaitingRetry() || hasTimedOut())) {
                requestCall(LegTable.CHECK);
            }
            return false;
        }
        if (!hasTimedOut()) {
            return false;
        }
        if (old.mode() == TransactionMode.MESSAGE) {
            if (legs.get(LegTable.CHECK).isDue(nowMs)) {
                requestCall(LegTable.CHECK);
            }
            return false;
        }
        abort(timeoutReason());
        return true;
    }

    private String timeoutReason() {
        return GlobalTransaction.TIMEOUT_REASON + "%d ms".formatted(old.policy().timeoutMs());
    }

    private boolean settleSubmitted() {
        if (old.mode() == TransactionMode.SAGA) {
            for (int i = 0; i < old.branches().size(); i++) {
                if (legs.get(LegTable.forward(i)).state() == BranchLeg.State.FAILED) {
                    abort(
                            "branch %s failed: %s"
                                    .formatted(
                                            old.branches().get(i).id(),
                                            legs.get(LegTable.forward(i)).problem()));
                    return true;
                }
            }
        }
        boolean allDone = true;
        boolean anyCompleted = false;
        boolean isDelayed = nowMs < old.createdMs() + old.policy().delayMs();
        int inFlight = 0;
        for (int i = 0; i < old.branches().size(); i++) {
            inFlight += isForwardInFlight(i) ? 1 : 0;
        }
        for (int i = 0; i < old.branches().size(); i++) {
            if (!legs.get(LegTable.forward(i)).isDone()) {
                allDone = false;
                if (!isDelayed
                        && (inFlight < MAX_CALLS_IN_FLIGHT || legs.get(LegTable.forward(i)).attempts() > 0)
                        && legs.get(LegTable.forward(i)).isDue(nowMs)
                        && mayComplete(i)
                        && !hasSagaTimedOut()) {
                    anyCompleted |= requestCall(LegTable.forward(i));
                    inFlight += isForwardInFlight(i) ? 1 : 0;
                }
            }
        }
        if (allDone) {
            status = TransactionStatus.SUCCEEDED;
        } else if (hasSagaTimedOut()) {
            abort("it did not succeed within %d ms".formatted(old.policy().timeoutMs()));
            return true;
        }
        return anyCompleted;
    }

    private boolean hasSagaTimedOut() {
        return old.mode() == TransactionMode.SAGA && hasTimedOut();
    }

    private boolean mayComplete(int branch) {
        if (old.mode() == TransactionMode.STATE_MACHINE) {
            return branch == ENGINE || legs.get(LegTable.forward(ENGINE)).isDone();
        }
        return old.mode().hasRegisteredBranches()
                || old.branches().get(branch).predecessors().stream()
                        .allMatch(i -> legs.get(LegTable.forward(i)).isDone());
    }

    private boolean settleAborting() {
        boolean allDone = true;
        boolean anyCompleted = false;
        // For each branch, how many others must be undone first.
        int[] blockers = new int[old.branches().size()];
        for (int i = 0; i < blockers.length; i++) {
            if (!isRolledBack(i)) {
                countBlocker(blockers, i, 1);
            }
        }
        for (int i = blockers.length - 1; i >= 0; i--) {
            if (!isRolledBack(i)) {
                allDone = false;
                if (legs.get(LegTable.backward(i)).isDue(nowMs)
                        && !isForwardInFlight(i)
                        && mayRollBack(i, blockers[i])
                        && requestCall(LegTable.backward(i))) {
                    anyCompleted = true;
                    countBlocker(blockers, i, -1);
                }
            }
        }
        if (allDone) {
            status = TransactionStatus.FAILED;
        }
        return anyCompleted;
    }

    private boolean isForwardInFlight(int branch) {
        return legs.get(LegTable.forward(branch)).state() == BranchLeg.State.CALLED;
    }

    private boolean isRolledBack(int branch) {
        return legs.get(LegTable.backward(branch)).isDone()
                || old.mode() == TransactionMode.SAGA
                        && legs.get(LegTable.forward(branch)).state() == BranchLeg.State.WAITING;
    }

    private void countBlocker(int[] blockers, int branch, int delta) {
        for (int earlier : old.branches().get(branch).predecessors()) {
            if (earlier >= 0 && earlier < blockers.length) {
                blockers[earlier] += delta;
            }
        }
    }

    private boolean mayRollBack(int branch, int blockers) {
        return old.mode() == TransactionMode.STATE_MACHINE
                ? branch == ENGINE || (isRolledBack(ENGINE) && blockers == 0)
                : blockers == 0;
    }

    private boolean hasTimedOut() {
        return deadlines.hasTimedOut(nowMs);
    }

    /// True if that was all: there is nobody to call.
    private boolean requestCall(int number) {
        BranchLeg leg = legs.get(number);
        if (leg.target().isEmpty()) {
            legs.put(number, leg.ended(BranchLeg.State.SUCCEEDED, nowMs, ""));
            return true;
        }
        legs.put(number, leg.called(nowMs));
        calls.add(toBranchCall(number));
        return false;
    }

    private TransactionBranch branch(int number) {
        return old.branches().get(LegTable.branchOf(number));
    }

    private BranchCall toBranchCall(int number) {
        boolean isCheck = number == LegTable.CHECK;
        BranchLeg leg = legs.get(number);
        return new BranchCall(
                old.gid(),
                old.number(),
                old.mode(),
                isCheck ? CHECK_BRANCH : branch(number).id(),
                isCheck
                        ? BranchOperation.CHECK
                        : LegTable.isForward(number) ? old.mode().forward() : old.mode().backward(),
                leg.target(),
                payload(number),
                old.policy().headers(),
                number,
                leg.attempts(),
                old.policy().requestMs());
    }

    private String payload(int number) {
        if (number != LegTable.CHECK) {
            return branch(number).payload();
        }
        return old.mode() == TransactionMode.WORKFLOW ? old.note() : "";
    }

    // What comes of it.

    /// Calls that are asked for now.
    List<BranchCall> calls() {
        return calls;
    }

    /// Calls that were asked for before and have no answer. Whoever leads next makes them again.
    List<BranchCall> pendingCalls() {
        List<BranchCall> pending = new ArrayList<>();
        for (int number = 0; number < legs.count(); number++) {
            if (legs.get(number).state() == BranchLeg.State.CALLED && !status.isFinal()) {
                pending.add(toBranchCall(number));
            }
        }
        return pending;
    }

    /// Whether a call without an answer is still wanted: an action of a saga that is being undone is not.
    boolean isNeeded(BranchCall call) {
        return LegTable.isActiveIn(status, call.leg());
    }

    GlobalTransaction result() {
        List<TransactionBranch> branches = new ArrayList<>(old.branches().size());
        for (int i = 0; i < old.branches().size(); i++) {
            TransactionBranch branch =
                    old.branches()
                            .get(i)
                            .withLegs(legs.get(LegTable.forward(i)), legs.get(LegTable.backward(i)));
            branches.add(status.isFinal() ? branch.withoutPayload() : branch);
        }
        return new GlobalTransaction(
                old.gid(),
                old.number(),
                old.mode(),
                status,
                old.policy(),
                legs.get(LegTable.CHECK),
                old.note(),
                old.user(),
                branches,
                reason,
                auditEntries,
                old.createdMs(),
                nowMs,
                deadlines.nextDueMs(status, legs, nowMs));
    }
}
