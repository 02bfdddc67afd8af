package io.mainstay.transactions.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.memory.HeapSize;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The state of a global transaction at one point in time. Immutable.
///
/// @param number unique in its raft group, assigned in order of creation
/// @param check for a message, the check call to its sender; for a workflow, the call that resumes
///     it
/// @param reason why it is rolled back, or empty; for a successful workflow, the result that the
///     application reported
/// @param auditEntries the operator actions on it, and its parking by a restore; oldest first
/// @param createdMs Unix time on the raft group's clock, like the other timestamps
/// @param changedMs the time of the last change, which is the end time once it has ended
/// @param dueMs the time of the next timeout, retry or delayed call; [Long#MAX_VALUE] if there is
///     none
@Encoded
public record GlobalTransaction(
        String gid,
        long number,
        TransactionMode mode,
        TransactionStatus status,
        TransactionPolicy policy,
        BranchLeg check,
        String note,
        String user,
        List<TransactionBranch> branches,
        String reason,
        List<AuditEntry> auditEntries,
        long createdMs,
        long changedMs,
        long dueMs) {

    public static final FieldCodec<GlobalTransaction> CODEC =
            FieldCodec.of(GlobalTransaction.class);

    /// The start of the [#reason] of a transaction that was aborted by its timeout.
    public static final String TIMEOUT_REASON = "it was not decided within ";

    /// The action of the [AuditEntry] with which a restore parks a transaction.
    public static final String PARK_ACTION = "park";

    private static final Pattern GENERATED_REASON =
            Pattern.compile(
                    "branch \\S+ (failed|had no result in \\d+ tries): .*|it (was not decided|did not succeed) within \\d+ ms",
                    Pattern.DOTALL);

    public GlobalTransaction {
        branches = List.copyOf(branches);
        auditEntries = List.copyOf(auditEntries);
    }

    /// A record of one operator action.
    ///
    /// @param action such as `retry`, `compensate`, `skip 01` or `stop`
    public record AuditEntry(long atMs, String user, String action, String reason) {}

    public GlobalTransaction withGid(String newGid) {
        return new GlobalTransaction(
                newGid,
                number,
                mode,
                status,
                policy,
                check,
                note,
                user,
                branches,
                reason,
                auditEntries,
                createdMs,
                changedMs,
                dueMs);
    }

    /// Returns a copy with the given branches.
    public GlobalTransaction withBranches(List<TransactionBranch> newBranches) {
        return new GlobalTransaction(
                gid,
                number,
                mode,
                status,
                policy,
                check,
                note,
                user,
                newBranches,
                reason,
                auditEntries,
                createdMs,
                changedMs,
                dueMs);
    }

    /// Returns a copy with the given policy.
    public GlobalTransaction withPolicy(TransactionPolicy newPolicy) {
        return new GlobalTransaction(
                gid,
                number,
                mode,
                status,
                newPolicy,
                check,
                note,
                user,
                branches,
                reason,
                auditEntries,
                createdMs,
                changedMs,
                dueMs);
    }

    public boolean hasEnded() {
        return status.isFinal();
    }

    /// Whether its timeout aborted it.
    public boolean hasTimedOut() {
        return reason.startsWith(TIMEOUT_REASON);
    }

    /// Returns the [#note] with a client's custom data masked. The name of a job or of a Seata
    /// transaction is no such data.
    public String maskedNote(UnaryOperator<String> maskValue) {
        boolean isName =
                InternalTransactions.isJobRun(gid)
                        || check.target().startsWith(TransactionKind.SEATA);
        return isName ? note : maskValue.apply(note);
    }

    /// Whether the [#reason] names a failed branch or a timeout. Any other may be a client's data.
    public boolean hasGeneratedReason() {
        return GENERATED_REASON.matcher(reason).matches();
    }

    /// Whether it was ended by force, without calls to its remaining branches.
    public boolean isStopped() {
        return status == TransactionStatus.FAILED
                && !auditEntries.isEmpty()
                && auditEntries.getLast().action().equals("stop");
    }

    /// Whether an operator skipped a call.
    public boolean hasSkippedCalls() {
        return branches.stream()
                .flatMap(branch -> Stream.of(branch.forward(), branch.backward()))
                .anyMatch(leg -> leg.state() == BranchLeg.State.SKIPPED);
    }

    /// Whether its first branch is a saga's engine; see [TransactionMode#STATE_MACHINE].
    public boolean hasEngine() {
        return (mode == TransactionMode.STATE_MACHINE || mode == TransactionMode.XA)
                && !branches.isEmpty()
                && branches.getFirst().id().equals(TransactionBranch.ENGINE_ID);
    }

    public Optional<TransactionBranch> branch(String id) {
        for (TransactionBranch branch : branches) {
            if (branch.id().equals(id)) {
                return Optional.of(branch);
            }
        }
        return Optional.empty();
    }

    /// Returns the approximate heap size.
    public long estimatedBytes() {
        long bytes = 500L + note.length();
        for (TransactionBranch branch : branches) {
            bytes += 300L + branch.payload().length();
        }
        return bytes;
    }

    /// Estimates the heap with all texts and the entries in the indexes of a state machine.
    public long heapBytes() {
        long bytes =
                260
                        + HeapSize.of(gid)
                        + HeapSize.of(note)
                        + HeapSize.of(reason)
                        + check.heapBytes();
        for (TransactionBranch branch : branches) {
            bytes += branch.heapBytes();
        }
        for (AuditEntry entry : auditEntries) {
            bytes += 200 + HeapSize.of(entry.reason());
        }
        return hasEnded() ? bytes : bytes + 140;
    }

    /// Returns the legs that the current status works on: the check call, or one direction of each
    /// branch.
    private Stream<BranchLeg> activeLegs() {
        return switch (status) {
            case PREPARED -> Stream.of(check);
            case SUBMITTED -> branches.stream().map(TransactionBranch::forward);
            case ABORTING -> branches.stream().map(TransactionBranch::backward);
            case SUCCEEDED, FAILED -> Stream.empty();
        };
    }

    /// Whether a restore has parked it, because its outcome may be among the lost changes. It makes no
    /// call and has no timeout until its application or an operator decides, which adds an audit entry.
    public boolean isInDoubt() {
        return !hasEnded()
                && !auditEntries.isEmpty()
                && auditEntries.getLast().action().equals(PARK_ACTION);
    }

    /// Whether it needs an operator: it is in doubt, or the automatic retries of a call are exhausted.
    public boolean isParked() {
        return isInDoubt() || activeLegs().anyMatch(leg -> leg.state() == BranchLeg.State.PARKED);
    }

    /// Whether it is waiting for a backoff or an operator after a call without a result.
    public boolean isAwaitingRetry() {
        return activeLegs().anyMatch(BranchLeg::isAwaitingRetry);
    }

    /// Whether a call had no result. Unless the transaction is parked, a retry is scheduled or in
    /// flight.
    public boolean isStalled() {
        return !isInDoubt() && activeLegs().anyMatch(BranchLeg::hadNoResult);
    }

    /// Whether a call that was first attempted by that time still has no result.
    public boolean isStalledSince(long unixMs) {
        return activeLegs().anyMatch(leg -> leg.hadNoResult() && leg.firstAttemptMs() <= unixMs);
    }

    /// Returns why it is in doubt, or the error message of the first call without a result; empty if
    /// there is neither.
    public String problem() {
        if (isInDoubt()) {
            return auditEntries.getLast().reason();
        }
        return activeLegs()
                .filter(BranchLeg::hadNoResult)
                .map(BranchLeg::problem)
                .findFirst()
                .orElse("");
    }
}
