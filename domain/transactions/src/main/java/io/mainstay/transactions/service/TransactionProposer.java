package io.mainstay.transactions.service;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.Abort;
import io.mainstay.transactions.command.GlobalTransactionCommand.AddBranch;
import io.mainstay.transactions.command.GlobalTransactionCommand.Finish;
import io.mainstay.transactions.command.GlobalTransactionCommand.Operate;
import io.mainstay.transactions.command.GlobalTransactionCommand.Prepare;
import io.mainstay.transactions.command.GlobalTransactionCommand.Register;
import io.mainstay.transactions.command.GlobalTransactionCommand.ReportSaga;
import io.mainstay.transactions.command.GlobalTransactionCommand.Submit;
import io.mainstay.transactions.command.GlobalTransactionCommand.SubmitWithOptions;
import io.mainstay.transactions.command.GlobalTransactionCommand.UpdateBranch;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.state.TransactionMachine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// Validates the changes that clients request, checks memory and quotas, and proposes them
/// to the raft group of their gid. Thread-safe.
final class TransactionProposer {
    private final TransactionService transactions;
    private final ReplicatedService<TransactionMachine, TransactionReply> service;
    private final BranchCallerRegistry callers;
    private final TransactionMemory admission;
    private volatile NamespaceQuota quota = NamespaceQuota.Lookup.NONE.of("transactions");

    TransactionProposer(
            TransactionService transactions,
            ReplicatedService<TransactionMachine, TransactionReply> service,
            BranchCallerRegistry callers,
            TransactionMemory admission) {
        this.transactions = transactions;
        this.service = service;
        this.callers = callers;
        this.admission = admission;
    }

    void setQuota(NamespaceQuota newQuota) {
        quota = newQuota;
    }

    void prepare(TransactionDraft draft, Consumer<Result<GlobalTransaction>> done) {
        resolve(draft, expanded -> begin(expanded, new Prepare(expanded), false, done), done);
    }

    void submit(
            TransactionDraft draft,
            SubmitOptions options,
            Consumer<Result<GlobalTransaction>> done) {
        // A saga is never prepared.
        if (draft.mode() == TransactionMode.SAGA || !options.setsAnyOf(draft.policy())) {
            submit(draft, Submit::new, done);
        } else {
            submit(draft, expanded -> new SubmitWithOptions(expanded, options), done);
        }
    }

    private void submit(
            TransactionDraft draft,
            Function<TransactionDraft, GlobalTransactionCommand> command,
            Consumer<Result<GlobalTransaction>> done) {
        boolean ending = draft.mode().hasRegisteredBranches();
        resolve(draft, expanded -> begin(expanded, command.apply(expanded), ending, done), done);
    }

    /// Expands the topics of a new message. An existing message keeps its subscribers, even if the
    /// topic has changed since.
    private void resolve(
            TransactionDraft draft,
            Consumer<TransactionDraft> onResolved,
            Consumer<Result<GlobalTransaction>> onRejected) {
        if (!MessageTopicService.hasTopics(draft)) {
            onResolved.accept(draft);
            return;
        }
        transactions.read(
                draft.gid(),
                found -> {
                    if (found.isRejectedAs(Result.Kind.NOT_FOUND)) {
                        transactions.topics().resolve(draft, onResolved, onRejected);
                    } else if (found.isApplied()) {
                        onResolved.accept(draft.withBranches(List.of()));
                    } else {
                        onRejected.accept(found);
                    }
                });
    }

    private void begin(
            TransactionDraft draft,
            GlobalTransactionCommand command,
            boolean ending,
            Consumer<Result<GlobalTransaction>> done) {
        Optional<String> problem = TransactionValidator.validate(draft, callers);
        if (problem.isPresent()) {
            done.accept(new Rejected<>(Result.Kind.INVALID, problem.get()));
        } else if (ending) {
            propose(draft.gid(), command, true, done);
        } else if (admission.checkBegin(draft) instanceof Rejected<GlobalTransaction> full) {
            done.accept(full);
        } else {
            proposeWithinQuota(draft.gid(), command, done);
        }
    }

    private void proposeWithinQuota(
            String gid,
            GlobalTransactionCommand command,
            Consumer<Result<GlobalTransaction>> done) {
        String namespace = QualifiedName.namespaceOf(gid);
        long limit = quota.limit(namespace);
        if (limit == NamespaceQuota.UNLIMITED) {
            propose(gid, command, false, done);
            return;
        }
        var _ =
                transactions
                        .lookup()
                        .isNewBeyond(limit, gid)
                        .whenComplete(
                                (isBeyond, failure) -> {
                                    if (failure != null) {
                                        done.accept(
                                                new Rejected<>(
                                                        Result.Kind.UNAVAILABLE,
                                                        GlobalTransactionCoordinator.messageOf(
                                                                failure)));
                                    } else if (isBeyond) {
                                        done.accept(
                                                new Rejected<>(
                                                        Result.Kind.LIMIT,
                                                        quota.exceededMessage(namespace)));
                                    } else {
                                        propose(gid, command, false, done);
                                    }
                                });
    }

    void abort(String gid, String reason, Consumer<Result<GlobalTransaction>> done) {
        propose(gid, new Abort(gid, reason), true, done);
    }

    void finish(
            String gid,
            boolean succeeded,
            String result,
            Consumer<Result<GlobalTransaction>> done) {
        if (result.length() > TransactionLimits.MAX_RESULT_LENGTH) {
            done.accept(
                    new Rejected<>(
                            Result.Kind.INVALID,
                            "Workflow result is too long: %,d characters, above the limit of %,d."
                                    .formatted(
                                            result.length(), TransactionLimits.MAX_RESULT_LENGTH)));
        } else {
            propose(gid, new Finish(gid, succeeded, result), true, done);
        }
    }

    /// Returns an error message if the draft is invalid, regardless of the current state.
    Optional<String> validate(TransactionDraft draft) {
        return TransactionValidator.validate(draft, callers);
    }

    void register(String gid, TransactionBranch branch, Consumer<Result<GlobalTransaction>> done) {
        Optional<String> problem = TransactionValidator.validate(branch, callers);
        if (problem.isPresent()) {
            done.accept(new Rejected<>(Result.Kind.INVALID, problem.get()));
        } else {
            propose(gid, new Register(gid, branch), false, done);
        }
    }

    void addBranch(String gid, TransactionBranch branch, Consumer<Result<GlobalTransaction>> done) {
        Optional<String> problem = TransactionValidator.validate(branch, callers);
        if (problem.isPresent()) {
            done.accept(new Rejected<>(Result.Kind.INVALID, problem.get()));
        } else {
            proposeGrowth(gid, new AddBranch(gid, branch), done);
        }
    }

    void updateBranch(
            String gid, String id, String payload, Consumer<Result<GlobalTransaction>> done) {
        proposeGrowth(gid, new UpdateBranch(gid, id, payload), done);
    }

    private void proposeGrowth(
            String gid,
            GlobalTransactionCommand command,
            Consumer<Result<GlobalTransaction>> done) {
        if (admission.checkGrowth() instanceof Rejected<GlobalTransaction> full) {
            done.accept(full);
        } else {
            propose(gid, command, false, done);
        }
    }

    void reportSaga(
            String gid,
            TransactionStatus status,
            String reason,
            Consumer<Result<GlobalTransaction>> done) {
        propose(gid, new ReportSaga(gid, status, reason), true, done);
    }

    void operate(String gid, OperatorRequest request, Consumer<Result<GlobalTransaction>> done) {
        transactions.read(
                gid,
                found -> {
                    Optional<String> problem =
                            found instanceof Result.Applied(var current)
                                    ? TransactionValidator.validate(
                                            request, current.auditEntries().size())
                                    : Optional.empty();
                    if (!found.isApplied() && !found.isRejectedAs(Result.Kind.NOT_FOUND)) {
                        done.accept(found);
                    } else if (problem.isPresent()) {
                        done.accept(new Rejected<>(Result.Kind.INVALID, problem.get()));
                    } else {
                        propose(gid, new Operate(gid, request), true, done);
                    }
                });
    }

    private void propose(
            String gid,
            GlobalTransactionCommand command,
            boolean ending,
            Consumer<Result<GlobalTransaction>> done) {
        if (!TransactionLimits.isValidGid(QualifiedName.nameOf(gid))) {
            done.accept(
                    new Rejected<>(Result.Kind.INVALID, TransactionValidator.INVALID_GID_MESSAGE));
            return;
        }

        ByteBuffer bytes = GlobalTransactionCommand.CODEC.encode(command);
        if (bytes.remaining() > TransactionLimits.MAX_BYTES) {
            done.accept(
                    new Rejected<>(
                            Result.Kind.INVALID,
                            "Transaction is too large: %,d bytes including payloads, above the limit of %,d."
                                    .formatted(bytes.remaining(), TransactionLimits.MAX_BYTES)));
            return;
        }
        service.write(
                transactions.lookup().groupOf(gid),
                new EncodedCommand(GlobalTransactionCommand.CODEC.levelOf(command), bytes, ending),
                result -> done.accept(result.flatMap(TransactionReply::toResult)));
    }
}
