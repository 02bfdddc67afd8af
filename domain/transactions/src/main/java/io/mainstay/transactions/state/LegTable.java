package io.mainstay.transactions.state;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionStatus;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The legs of a global transaction, indexed by the leg number that a
/// [io.mainstay.transactions.api.BranchCall] and its result carry. A leg is one call: to complete a
/// branch (forward), to undo it (backward), or the transaction's check call.
///
/// ```
/// 0: check call | 1: first branch forward | 2: first branch backward | 3: second branch forward …
/// ```
final class LegTable {

    static final int CHECK = 0;

    private final BranchLeg[] legs;

    LegTable(GlobalTransaction transaction) {
        List<TransactionBranch> branches = transaction.branches();
        legs = new BranchLeg[1 + 2 * branches.size()];
        legs[CHECK] = transaction.check();
        for (int i = 0; i < branches.size(); i++) {
            legs[forward(i)] = branches.get(i).forward();
            legs[backward(i)] = branches.get(i).backward();
        }
    }

    static int forward(int branch) {
        return 2 * branch + 1;
    }

    static int backward(int branch) {
        return 2 * branch + 2;
    }

    static boolean isForward(int number) {
        return number % 2 == 1;
    }

    /// Returns the zero-based index of the leg's branch.
    static int branchOf(int number) {
        return (number - 1) / 2;
    }

    int count() {
        return legs.length;
    }

    BranchLeg get(int number) {
        return legs[number];
    }

    /// Returns `null` if the number is out of range.
    @Nullable BranchLeg find(int number) {
        return number >= 0 && number < legs.length ? legs[number] : null;
    }

    void put(int number, BranchLeg leg) {
        legs[number] = leg;
    }

    /// Whether the leg is called while the transaction has this status.
    static boolean isActiveIn(TransactionStatus status, int number) {
        return switch (status) {
            case PREPARED -> number == CHECK;
            case SUBMITTED -> number != CHECK && isForward(number);
            case ABORTING -> number != CHECK && !isForward(number);
            case SUCCEEDED, FAILED -> false;
        };
    }
}
