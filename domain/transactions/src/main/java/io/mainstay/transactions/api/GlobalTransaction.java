package io.mainstay.transactions.api;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A global transaction at one moment. Immutable.
///
/// @param number its own in its raft group, in the order of creation
/// @param check of a message: the question to its sender; of a workflow: that to its program
/// @param reason why it is undone, for people; empty: it is not. Of a workflow that has succeeded:
///     its result, as its program wrote it
/// @param auditEntries what operators did to it, the first ones first
/// @param createdMs Unix time of its raft group, as the other times
/// @param changedMs when it ended, if it has
/// @param dueMs when something is due; [Long#MAX_VALUE]: nothing is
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

    /// The start of the [#reason] of a transaction that was aborted by its timeout.
    public static final String TIMEOUT_REASON = "it was not decided within ";

    public GlobalTransaction {
        branches = List.copyOf(branches);
        auditEntries = List.copyOf(auditEntries);
    }

    /// What an operator did.
    ///
    /// @param action `retry`, `compensate`, `skip 01`, `stop`
    public record AuditEntry(long atMs, String user, String action, String reason) {}

    /// The same with other branches.
    public GlobalTransaction withBranches(List<TransactionBranch> newBranches) {
        return new GlobalTransaction(
                gid, number, mode, status, policy, check, note, user, newBranches, reason, auditEntries,
                createdMs, changedMs, dueMs);
    }

    /// Returns this transaction with other terms.
    public GlobalTransaction withPolicy(TransactionPolicy newPolicy) {
        return new GlobalTransaction(
                gid, number, mode, status, newPolicy, check, note, user, branches, reason, auditEntries,
                createdMs, changedMs, dueMs);
    }

    public boolean hasEnded() {
        return status.isFinal();
    }

    /// Whether its timeout aborted it.
    public boolean hasTimedOut() {
        return reason.startsWith(TIMEOUT_REASON);
    }

    /// Whether it was ended by force, without calls to its remaining branches.
    public boolean isStopped() {
        return status == TransactionStatus.FAILED && !auditEntries.isEmpty() && auditEntries.getLast().action().equals("stop");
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

    /// What it takes in memory, about.
    public long estimatedBytes() {
        long bytes = 500L + note.length();
        for (TransactionBranch branch : branches) {
            bytes += 300L + branch.payload().length();
        }
        return bytes;
    }

    /// What its status is about: the question to its sender, or one way of each branch.
    private Stream<BranchLeg> activeLegs() {
        return switch (status) {
            case PREPARED -> Stream.of(check);
            case SUBMITTED -> branches.stream().map(TransactionBranch::forward);
            case ABORTING -> branches.stream().map(TransactionBranch::backward);
            case SUCCEEDED, FAILED -> Stream.empty();
        };
    }

    /// Whether only an operator goes on: a call had no result for too long.
    public boolean isParked() {
        return activeLegs().anyMatch(leg -> leg.state() == BranchLeg.State.PARKED);
    }

    /// Whether it waits, for time or an operator, since a call had no result.
    public boolean isAwaitingRetry() {
        return activeLegs().anyMatch(BranchLeg::isAwaitingRetry);
    }

    /// Whether a call had no result; there will be another one or it is under way, unless it is parked.
    public boolean isStalled() {
        return activeLegs().anyMatch(BranchLeg::hadNoResult);
    }

    /// What the first call without a result complained about; empty: nothing.
    public String problem() {
        return activeLegs().filter(BranchLeg::hadNoResult).map(BranchLeg::problem).findFirst().orElse("");
    }
}
