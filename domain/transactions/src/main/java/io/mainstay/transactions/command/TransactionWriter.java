package io.mainstay.transactions.command;

import io.mainstay.common.FieldWriter;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransaction.AuditEntry;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionPolicy;

import java.util.List;

/// Encodes this domain's values for commands and snapshots. [TransactionReader] decodes them.
public final class TransactionWriter extends FieldWriter {

    public TransactionWriter(int expectedBytes) {
        super(expectedBytes);
    }

    public TransactionWriter policy(TransactionPolicy policy) {
        number(policy.timeoutMs())
                .number(policy.requestMs())
                .number(policy.retryMs())
                .number(policy.maxRetryMs())
                .number(policy.parkAfterMs())
                .number(policy.retryLimit())
                .number(policy.delayMs())
                .number(policy.headers().size());
        policy.headers().forEach((name, value) -> text(name).text(value));
        return this;
    }

    public TransactionWriter leg(BranchLeg leg) {
        text(leg.target())
                .number(leg.state().number())
                .number(leg.attempts())
                .number(leg.backoffMs())
                .number(leg.firstAttemptMs())
                .number(leg.atMs())
                .text(leg.problem());
        return this;
    }

    public TransactionWriter branch(TransactionBranch branch) {
        text(branch.id()).text(branch.payload()).number(branch.predecessors().size());
        branch.predecessors().forEach(this::number);
        return leg(branch.forward()).leg(branch.backward());
    }

    public TransactionWriter branches(List<TransactionBranch> branches) {
        number(branches.size());
        branches.forEach(this::branch);
        return this;
    }

    TransactionWriter draft(TransactionDraft draft) {
        text(draft.gid()).number(draft.mode().number());
        policy(draft.policy());
        text(draft.checkTarget()).text(draft.note()).text(draft.user());
        return branches(draft.branches());
    }

    public void transaction(GlobalTransaction each) {
        text(each.gid())
                .number(each.number())
                .number(each.mode().number())
                .number(each.status().number());
        policy(each.policy());
        leg(each.check());
        text(each.note()).text(each.user());
        branches(each.branches());
        text(each.reason()).number(each.auditEntries().size());
        for (AuditEntry entry : each.auditEntries()) {
            number(entry.atMs()).text(entry.user()).text(entry.action()).text(entry.reason());
        }
        number(each.createdMs()).number(each.changedMs()).number(each.dueMs());
    }
}
