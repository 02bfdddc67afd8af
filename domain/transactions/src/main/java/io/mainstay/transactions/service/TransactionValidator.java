package io.mainstay.transactions.service;

import io.mainstay.common.QualifiedName;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Validates a request before it is proposed. Each method returns an error message for the client,
/// or empty if the request is valid.
final class TransactionValidator {

    static final String INVALID_GID_MESSAGE =
            "Invalid gid: it must have 1 to %d characters, without spaces or control characters."
                    .formatted(TransactionLimits.MAX_GID_LENGTH);

    private TransactionValidator() {}

    /// @param recordedActions the number of operator actions that the transaction already has
    static Optional<String> validate(OperatorRequest request, int recordedActions) {
        if (request.action() != OperatorAction.RETRY
                || recordedActions < TransactionLimits.MAX_AUDIT_ENTRIES) {
            return Optional.empty();
        }
        return Optional.of(
                "Too many manual retries: the limit is %d operator actions per transaction. Skip the branch, or compensate or stop the transaction."
                        .formatted(TransactionLimits.MAX_AUDIT_ENTRIES));
    }

    static Optional<String> validate(TransactionDraft draft, BranchCallerRegistry callers) {
        if (!TransactionLimits.isValidGid(QualifiedName.nameOf(draft.gid()))) {
            return Optional.of(INVALID_GID_MESSAGE);
        }
        Optional<String> policyProblem = validate(draft.policy());
        if (policyProblem.isPresent()) {
            return policyProblem;
        }
        List<TransactionBranch> branches = draft.branches();
        if (branches.size() > TransactionLimits.MAX_BRANCHES) {
            return Optional.of(
                    "Too many branches: the limit is %d per transaction, but the request has %d."
                            .formatted(TransactionLimits.MAX_BRANCHES, branches.size()));
        }
        Set<String> ids = new HashSet<>();
        for (TransactionBranch branch : branches) {
            Optional<String> problem = validate(branch, callers);
            if (problem.isPresent()) {
                return problem;
            }
            if (!ids.add(branch.id())) {
                return Optional.of("Duplicate branch id %s.".formatted(branch.id()));
            }
        }
        if (draft.mode() == TransactionMode.SAGA && !isAcyclic(branches)) {
            return Optional.of(
                    "The branch dependencies form a cycle: check the order of the steps.");
        }
        return callers.validateTarget(draft.checkTarget());
    }

    private static Optional<String> validate(TransactionPolicy policy) {
        long max =
                Math.max(
                        Math.max(policy.timeoutMs(), policy.requestMs()),
                        Math.max(
                                Math.max(policy.retryMs(), policy.maxRetryMs()), policy.delayMs()));
        long min =
                Math.min(
                        Math.min(policy.timeoutMs(), policy.delayMs()),
                        Math.min(policy.requestMs() - 1, policy.retryMs() - 1));
        return min < 0 || max > TransactionLimits.MAX_DURATION_MS || policy.retryLimit() < 0
                ? Optional.of(
                        "Timeouts, intervals and limits must not be negative, and durations must not exceed one year.")
                : Optional.empty();
    }

    static Optional<String> validate(TransactionBranch branch, BranchCallerRegistry callers) {
        if (!TransactionLimits.isValidBranchId(branch.id())) {
            return Optional.of(
                    "Invalid branch id: it must have 1 to %d characters, without spaces."
                            .formatted(TransactionLimits.MAX_BRANCH_ID_LENGTH));
        }
        for (BranchLeg leg : List.of(branch.forward(), branch.backward())) {
            if (leg.target().length() > TransactionLimits.MAX_TARGET_LENGTH) {
                return Optional.of(
                        "Branch address is too long: the limit is %d characters."
                                .formatted(TransactionLimits.MAX_TARGET_LENGTH));
            }
            Optional<String> problem = callers.validateTarget(leg.target());
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    /// Whether the dependencies let every branch run eventually.
    private static boolean isAcyclic(List<TransactionBranch> branches) {
        Set<Integer> done = new HashSet<>();
        boolean hasProgress = true;
        while (hasProgress) {
            hasProgress = false;
            for (int i = 0; i < branches.size(); i++) {
                hasProgress |= done.containsAll(branches.get(i).predecessors()) && done.add(i);
            }
        }
        return done.size() == branches.size();
    }
}
