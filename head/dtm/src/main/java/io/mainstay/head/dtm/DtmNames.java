package io.mainstay.head.dtm;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.TransactionFilter;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// Maps the domain's enums to dtm's names.
final class DtmNames {

    private DtmNames() {}

    static String of(TransactionMode mode) {
        return switch (mode) {
            case SAGA, STATE_MACHINE -> "saga";
            case TCC -> "tcc";
            case XA -> "xa";
            case MESSAGE -> "msg";
            case WORKFLOW -> "workflow";
        };
    }

    /// Returns `null` if no mode has this name.
    static @Nullable TransactionMode mode(String name) {
        for (TransactionMode mode : TransactionMode.values()) {
            if (of(mode).equals(name)) {
                return mode;
            }
        }
        return null;
    }

    static String of(BranchOperation op) {
        return op == BranchOperation.CHECK ? "msg" : op.name().toLowerCase(Locale.ROOT);
    }

    static String of(TransactionStatus status) {
        return switch (status) {
            case PREPARED -> "prepared";
            case SUBMITTED -> "submitted";
            case ABORTING -> "aborting";
            case SUCCEEDED -> "succeed";
            case FAILED -> "failed";
        };
    }

    static String of(BranchLeg leg) {
        return switch (leg.state()) {
            case WAITING, CALLED, PAUSED, PARKED -> "prepared";
            case SUCCEEDED, SKIPPED -> "succeed";
            case FAILED -> "failed";
        };
    }

    /// Converts the filters of `/all`. An empty one matches everything.
    static TransactionFilter filter(String status, String type) {
        return TransactionFilter.ALL
                .withStatus(each -> status.isEmpty() || of(each).equals(status))
                .withMode(each -> type.isEmpty() || of(each).equals(type));
    }
}
