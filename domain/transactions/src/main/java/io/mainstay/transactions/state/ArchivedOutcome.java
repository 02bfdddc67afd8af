package io.mainstay.transactions.state;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionKind;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;

/// The part of an ended transaction that the response to a repeated request needs.
///
/// @param stop the audit entry of the operator who ended it by force
@Encoded
@Since(FormatLevel.V0_4)
public record ArchivedOutcome(
        TransactionMode mode,
        TransactionKind kind,
        TransactionStatus status,
        long durationMs,
        String reason,
        GlobalTransaction.@Nullable AuditEntry stop) {
    public static final FieldCodec<ArchivedOutcome> CODEC = FieldCodec.of(ArchivedOutcome.class);
    private static final TransactionPolicy NO_POLICY =
            new TransactionPolicy(0, 0, 0, 0, 0, 0, 0, new TreeMap<>());

    /// Truncates the strings, so that an outcome fits into a block. A workflow's result stays whole.
    static ArchivedOutcome of(GlobalTransaction ended) {
        return new ArchivedOutcome(
                ended.mode(),
                TransactionKind.of(ended),
                ended.status(),
                ended.changedMs() - ended.createdMs(),
                truncate(ended.reason(), TransactionLimits.MAX_RESULT_LENGTH),
                ended.isStopped() ? truncate(ended.auditEntries().getLast()) : null);
    }

    private static GlobalTransaction.AuditEntry truncate(GlobalTransaction.AuditEntry entry) {
        return new GlobalTransaction.AuditEntry(
                entry.atMs(),
                truncate(entry.user(), TransactionLimits.MAX_PROBLEM_LENGTH),
                entry.action(),
                truncate(entry.reason(), TransactionLimits.MAX_PROBLEM_LENGTH));
    }

    private static String truncate(String value, int maxLength) {
        if (value.length() <= maxLength) {
            return value;
        }
        return value.substring(
                0, Character.isLowSurrogate(value.charAt(maxLength)) ? maxLength - 1 : maxLength);
    }

    /// Returns a transaction without branches, and with the number 0, which no other has.
    GlobalTransaction toTransaction(String gid, long endMs) {
        return new GlobalTransaction(
                gid,
                0,
                mode,
                status,
                NO_POLICY,
                BranchLeg.to(mode == TransactionMode.XA ? kind.twoPhaseMarker() : ""),
                "",
                "",
                List.of(),
                reason,
                stop == null ? List.of() : List.of(stop),
                endMs - durationMs,
                endMs,
                Long.MAX_VALUE);
    }
}
