package io.mainstay.transactions.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.StoredInput;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransaction.AuditEntry;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/// Decodes the values that [TransactionWriter] encodes.
public final class TransactionReader extends FieldReader {

    public TransactionReader(ByteBuffer buffer) {
        super(buffer);
    }

    public TransactionReader(StoredInput input) {
        super(input);
    }

    /// Reads an enum constant by its persisted number.
    public <E extends Enum<E>> E enumValue(Class<E> type, ToIntFunction<E> numberOf) {
        long number = number();
        for (E value : type.getEnumConstants()) {
            if (numberOf.applyAsInt(value) == number) {
                return value;
            }
        }
        throw new Check.InvariantViolation(
                "%s has no constant with number %d".formatted(type, number));
    }

    public TransactionMode mode() {
        return enumValue(TransactionMode.class, TransactionMode::number);
    }

    public TransactionPolicy policy() {
        long timeoutMs = number();
        long requestMs = number();
        long retryMs = number();
        long maxRetryMs = number();
        long parkAfterMs = number();
        int retryLimit = (int) number();
        long delayMs = number();
        SortedMap<String, String> headers = new TreeMap<>();
        for (int remaining = count(2); remaining > 0; remaining--) {
            headers.put(text(), text());
        }
        return new TransactionPolicy(
                timeoutMs,
                requestMs,
                retryMs,
                maxRetryMs,
                parkAfterMs,
                retryLimit,
                delayMs,
                headers);
    }

    public BranchLeg leg() {
        return new BranchLeg(
                text(),
                enumValue(BranchLeg.State.class, BranchLeg.State::number),
                (int) number(),
                number(),
                number(),
                number(),
                text());
    }

    public TransactionBranch branch() {
        String id = text();
        String payload = text();
        List<Integer> predecessors = new ArrayList<>();
        for (int remaining = count(1); remaining > 0; remaining--) {
            predecessors.add((int) number());
        }
        return new TransactionBranch(id, payload, predecessors, leg(), leg());
    }

    public List<TransactionBranch> branches() {
        List<TransactionBranch> branches = new ArrayList<>();
        for (int remaining = count(10); remaining > 0; remaining--) {
            branches.add(branch());
        }
        return branches;
    }

    TransactionDraft draft() {
        return new TransactionDraft(text(), mode(), policy(), text(), text(), text(), branches());
    }

    public GlobalTransaction transaction() {
        return new GlobalTransaction(
                text(),
                number(),
                mode(),
                enumValue(TransactionStatus.class, TransactionStatus::number),
                policy(),
                leg(),
                text(),
                text(),
                branches(),
                text(),
                auditEntries(),
                number(),
                number(),
                number());
    }

    private List<AuditEntry> auditEntries() {
        List<AuditEntry> entries = new ArrayList<>();
        for (int remaining = count(4); remaining > 0; remaining--) {
            entries.add(new AuditEntry(number(), text(), text(), text()));
        }
        return entries;
    }
}
