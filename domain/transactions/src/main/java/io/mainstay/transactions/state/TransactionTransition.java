package io.mainstay.transactions.state;

import io.mainstay.common.QualifiedName;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransaction.AuditEntry;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;

import java.util.ArrayList;
import java.util.List;

/// One state transition of a global transaction, including all its immediate consequences.
///
/// First an event is applied: a call result, a decision, or only the passage of time. Then
/// [#settle] advances the status as far as possible and requests branch calls. The rules:
/// - A branch is completed after its predecessors, as in a sequential saga. Reserved or prepared
///   branches are all confirmed at once.
/// - A branch is rolled back after its successors, and only if it was called. A saga action in
///   flight must finish first, so that it does not arrive after its compensation.
/// - Only a saga action and a message's check call may fail. All other calls are retried until they
///   succeed.
/// - A transaction that is [in doubt][GlobalTransaction#isInDoubt] does not advance until it is decided.
final class TransactionTransition {

    private static final String CHECK_BRANCH = "00";

    /// The index of the engine among the branches of a [TransactionMode#STATE_MACHINE].
    private static final int ENGINE = 0;

    /// No further branch gets its first call while this many calls are in flight. A transaction
    /// with at most [TransactionLimits#MAX_BRANCHES] branches never hits this limit.
    private static final int MAX_CALLS_IN_FLIGHT = TransactionLimits.MAX_BRANCHES;

    private final GlobalTransaction old;
    private final long nowMs;
    private final LegTable legs;
    private final TransactionDeadlines deadlines;
    private final List<BranchCall> calls = new ArrayList<>();
    private final List<AuditEntry> auditEntries;
    private TransactionStatus status;
    private String reason;
    private boolean isDecided;

    TransactionTransition(GlobalTransaction old, long nowMs) {
        this.old = old;
        this.nowMs = nowMs;
        this.status = old.status();
        this.reason = old.reason();
        this.legs = new LegTable(old);
        this.deadlines = new TransactionDeadlines(old);
        this.auditEntries = new ArrayList<>(old.auditEntries());
    }

    // Events.

    void submit() {
        isDecided = true;
        status = TransactionStatus.SUBMITTED;
    }

    void abort(String cause) {
        isDecided = true;
        // No branch of a message was called yet, so there is nothing to roll back.
        status =
                old.mode() == TransactionMode.MESSAGE
                        ? TransactionStatus.FAILED
                        : TransactionStatus.ABORTING;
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
        isDecided = true;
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

    /// Puts the transaction in doubt. Its pending calls are repeated only after the decision.
    void park() {
        for (int number = 0; number < legs.count(); number++) {
            if (legs.get(number).state() == BranchLeg.State.CALLED) {
                legs.put(number, legs.get(number).retriedNow(nowMs));
            }
        }
        addAuditEntry(
                new AuditEntry(
                        nowMs,
                        "",
                        GlobalTransaction.PARK_ACTION,
                        "it was undecided in the restored data, and may have ended since"));
    }

    private boolean isInDoubt() {
        return !auditEntries.isEmpty() && isParking(auditEntries.getLast());
    }

    private static boolean isParking(AuditEntry entry) {
        return entry.action().equals(GlobalTransaction.PARK_ACTION);
    }

    void addAuditEntry(AuditEntry entry) {
        auditEntries.add(entry);
    }

    /// Applies a call's result. Returns `false` if the result is stale.
    boolean onCallResult(int number, int attempt, CallResult result) {
        BranchLeg leg = legs.find(number);
        if (leg == null || leg.state() != BranchLeg.State.CALLED || leg.attempts() != attempt) {
            return false;
        }
        // A workflow's application reports its result in a separate request, before or after this
        // response.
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
        return BranchRetryBackoff.scheduleRetry(
                leg, old.policy(), old.number(), isOngoing, result, nowMs);
    }

    /// Makes all calls that are waiting for a retry due immediately, and returns their number.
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

    /// Marks the branch's current call as skipped. Returns `false` unless that call is waiting for
    /// a retry.
    boolean skip(String id, String cause) {
        for (int i = 0; i < old.branches().size(); i++) {
            int number =
                    status == TransactionStatus.ABORTING
                            ? LegTable.backward(i)
                            : LegTable.forward(i);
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

    // Consequences.

    /// Advances the transaction as far as possible without waiting.
    TransactionTransition settle() {
        if (isInDoubt()) {
            if (!isDecided) {
                return this;
            }
            addAuditEntry(new AuditEntry(nowMs, "", "resume", "its application decided"));
        }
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
                        && (inFlight < MAX_CALLS_IN_FLIGHT
                                || legs.get(LegTable.forward(i)).attempts() > 0)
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
        // For each branch, how many others must be rolled back first.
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

    /// After a restore, an action that seems never to have been called may have run.
    private boolean isRolledBack(int branch) {
        return legs.get(LegTable.backward(branch)).isDone()
                || old.mode() == TransactionMode.SAGA
                        && legs.get(LegTable.forward(branch)).state() == BranchLeg.State.WAITING
                        && auditEntries.stream().noneMatch(TransactionTransition::isParking);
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

    /// Requests the leg's call. Returns `true` if the leg has no target and so completed
    /// immediately.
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

    BranchCall toBranchCall(int number) {
        boolean isCheck = number == LegTable.CHECK;
        BranchLeg leg = legs.get(number);
        return new BranchCall(
                QualifiedName.namespaceOf(old.gid()),
                QualifiedName.nameOf(old.gid()),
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
                old.policy().requestMs(),
                null);
    }

    private String payload(int number) {
        if (number != LegTable.CHECK) {
            return branch(number).payload();
        }
        return old.mode() == TransactionMode.WORKFLOW ? old.note() : "";
    }

    // Results.

    /// Returns the calls that this transition requests.
    List<BranchCall> calls() {
        return calls;
    }

    /// Returns the calls that were requested earlier and have no result. The next leader repeats
    /// them.
    List<BranchCall> pendingCalls() {
        List<BranchCall> pending = new ArrayList<>();
        for (int number = 0; number < legs.count(); number++) {
            if (legs.get(number).state() == BranchLeg.State.CALLED && !status.isFinal()) {
                pending.add(toBranchCall(number));
            }
        }
        return pending;
    }

    /// Whether a pending call is still needed. The action of a saga that is being rolled back is
    /// not.
    boolean isNeeded(BranchCall call) {
        return LegTable.isActiveIn(status, call.leg());
    }

    GlobalTransaction result() {
        List<TransactionBranch> branches = new ArrayList<>(old.branches().size());
        for (int i = 0; i < old.branches().size(); i++) {
            TransactionBranch branch =
                    old.branches()
                            .get(i)
                            .withLegs(
                                    legs.get(LegTable.forward(i)), legs.get(LegTable.backward(i)));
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
                isInDoubt() ? Long.MAX_VALUE : deadlines.nextDueMs(status, legs, nowMs));
    }
}
