package io.mainstay.transactions.api;

import io.mainstay.common.NumberedEnum;

import java.util.stream.Stream;

/// A transaction's mode as shown to users. The numbers are sent to other nodes.
///
/// Seata's AT, TCC and XA transactions all follow the rules of [TransactionMode#XA]. They differ in
/// the type of their branches, which is part of each address: `seata://TCC/application/resource`.
public enum TransactionKind implements NumberedEnum {
    SAGA(1),
    TCC(2),
    XA(3),
    AT(4),
    MESSAGE(5),
    WORKFLOW(6);

    /// The prefix of a Seata branch's address. By itself, as the check address, it marks a
    /// transaction as Seata's before it has branches.
    public static final String SEATA = "seata://";

    private final int number;

    TransactionKind(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    /// Returns the kind of a Seata transaction's first branch, or AT, Seata's default, if it has
    /// none or if any branch is AT.
    public static TransactionKind of(GlobalTransaction transaction) {
        return switch (transaction.mode()) {
            case SAGA, STATE_MACHINE -> SAGA;
            case TCC -> TCC;
            case MESSAGE -> MESSAGE;
            case WORKFLOW -> WORKFLOW;
            case XA -> ofTwoPhase(transaction);
        };
    }

    /// Returns the check address that gives this kind to a two-phase transaction without branches.
    public String twoPhaseMarker() {
        return switch (this) {
            case AT -> SEATA;
            case TCC, SAGA -> SEATA + name();
            case XA, MESSAGE, WORKFLOW -> "";
        };
    }

    private static TransactionKind ofTwoPhase(GlobalTransaction transaction) {
        if (transaction.branches().isEmpty()) {
            return Stream.of(AT, TCC, SAGA)
                    .filter(kind -> kind.twoPhaseMarker().equals(transaction.check().target()))
                    .findFirst()
                    .orElse(XA);
        }
        if (transaction.branches().stream().anyMatch(branch -> hasType(branch, "AT/"))) {
            return AT;
        }
        TransactionBranch first = transaction.branches().getFirst();
        return hasType(first, "TCC/") ? TCC : hasType(first, "SAGA") ? SAGA : XA;
    }

    private static boolean hasType(TransactionBranch branch, String type) {
        return branch.forward().target().startsWith(SEATA + type);
    }
}
