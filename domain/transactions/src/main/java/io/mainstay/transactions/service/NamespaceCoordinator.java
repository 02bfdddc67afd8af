package io.mainstay.transactions.service;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.CallHistory;
import io.mainstay.transactions.api.ClientRelay;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Stats;
import io.mainstay.transactions.api.InternalTransactions;
import io.mainstay.transactions.api.JobScheduler;
import io.mainstay.transactions.api.MessageTopics;
import io.mainstay.transactions.api.ReconciliationReport;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionConflict;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionFilter;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Implements [GlobalTransactionCoordinator] for one namespace. Qualifies the gids of requests,
/// and gives results the gids that the client knows. In `default` both are the same.
///
/// @param isInternal whether it may change [InternalTransactions]
record NamespaceCoordinator(TransactionService service, String namespace, boolean isInternal)
        implements GlobalTransactionCoordinator {

    @Override
    public GlobalTransactionCoordinator in(String other) {
        return other.equals(namespace)
                ? this
                : new NamespaceCoordinator(service, other, isInternal);
    }

    private boolean isDefault() {
        return namespace.equals(NamespaceName.DEFAULT);
    }

    private String stored(String gid) {
        return StoredNames.of(namespace, gid);
    }

    private TransactionDraft stored(TransactionDraft draft) {
        String gid = stored(draft.gid());
        return gid.equals(draft.gid()) ? draft : draft.withGid(gid);
    }

    static GlobalTransaction toClient(GlobalTransaction stored) {
        return QualifiedName.isReserved(stored.gid())
                ? stored.withGid(QualifiedName.nameOf(stored.gid()))
                : stored;
    }

    private static Result<GlobalTransaction> toClient(Result<GlobalTransaction> outcome) {
        if (outcome
                instanceof Result.Rejected(TransactionConflict(var transaction), String message)) {
            return new Result.Rejected<>(
                    new TransactionConflict(toClient(transaction)),
                    message.replace(transaction.gid(), QualifiedName.nameOf(transaction.gid())));
        }
        return outcome.map(NamespaceCoordinator::toClient);
    }

    private Consumer<Result<GlobalTransaction>> translating(
            Consumer<Result<GlobalTransaction>> done) {
        return isDefault() ? done : outcome -> done.accept(toClient(outcome));
    }

    /// Rejects a client's change to a reserved gid, and then returns false.
    private boolean authorize(String gid, Consumer<Result<GlobalTransaction>> done) {
        boolean isAllowed = isInternal || !InternalTransactions.isReserved(gid);
        if (!isAllowed) {
            done.accept(reserved(gid));
        }
        return isAllowed;
    }

    /// Like [#authorize], for a request that can decide a half message. One that was held before
    /// finalizing has no reserved gid, so it must be looked up.
    private void decide(String gid, Consumer<Result<GlobalTransaction>> done, Runnable decision) {
        if (!authorize(gid, done)) {
            return;
        }
        if (isInternal) {
            decision.run();
            return;
        }
        service.readLocalFirst(
                stored(gid),
                found -> {
                    if (found.map(InternalTransactions::isHalfMessage).orElse(false)) {
                        done.accept(reserved(gid));
                    } else if (found.isApplied() || found.isRejectedAs(Result.Kind.NOT_FOUND)) {
                        decision.run();
                    } else {
                        done.accept(found);
                    }
                });
    }

    private static Result<GlobalTransaction> reserved(String gid) {
        return new Result.Rejected<>(
                Result.Kind.INVALID,
                "The gid %s is reserved for the run of a job or for a half message: choose another."
                        .formatted(gid));
    }

    @Override
    public String newGid() {
        return isDefault() ? service.newGid() : newGid(service::newCandidateGid);
    }

    @Override
    public String newGid(Supplier<String> candidates) {
        return isDefault()
                ? service.newGid(candidates)
                : QualifiedName.nameOf(service.newGid(() -> stored(candidates.get())));
    }

    @Override
    public String newGid(String prefix, long first) {
        return QualifiedName.nameOf(service.newGid(stored(prefix), first));
    }

    @Override
    public long newNumbers(int count) {
        return service.newNumbers(count);
    }

    @Override
    public void enableEventLoopBatching(Executor endOfIteration) {
        service.enableEventLoopBatching(endOfIteration);
    }

    @Override
    public TransactionPolicy defaultPolicy() {
        return service.defaultPolicy();
    }

    @Override
    public void registerCaller(String scheme, BranchCaller caller) {
        service.registerCaller(scheme, caller);
    }

    @Override
    public ClientRelay clientRelay() {
        return service.clientRelay();
    }

    @Override
    public void prepare(TransactionDraft draft, Consumer<Result<GlobalTransaction>> done) {
        if (authorize(draft.gid(), done)) {
            service.proposer().prepare(stored(draft), translating(done));
        }
    }

    @Override
    public void submit(
            TransactionDraft draft,
            SubmitOptions options,
            Consumer<Result<GlobalTransaction>> done) {
        Runnable submit =
                () -> service.proposer().submit(stored(draft), options, translating(done));
        if (draft.mode() == TransactionMode.MESSAGE) {
            decide(draft.gid(), done, submit);
        } else if (authorize(draft.gid(), done)) {
            submit.run();
        }
    }

    @Override
    public void abort(String gid, String reason, Consumer<Result<GlobalTransaction>> done) {
        decide(gid, done, () -> service.proposer().abort(stored(gid), reason, translating(done)));
    }

    @Override
    public void finish(
            String gid,
            boolean succeeded,
            String result,
            Consumer<Result<GlobalTransaction>> done) {
        if (authorize(gid, done)) {
            service.proposer().finish(stored(gid), succeeded, result, translating(done));
        }
    }

    @Override
    public void register(
            String gid, TransactionBranch branch, Consumer<Result<GlobalTransaction>> done) {
        if (authorize(gid, done)) {
            service.proposer().register(stored(gid), branch, translating(done));
        }
    }

    @Override
    public void addBranch(
            String gid, TransactionBranch branch, Consumer<Result<GlobalTransaction>> done) {
        if (authorize(gid, done)) {
            service.proposer().addBranch(stored(gid), branch, translating(done));
        }
    }

    @Override
    public void updateBranch(
            String gid, String id, String payload, Consumer<Result<GlobalTransaction>> done) {
        if (authorize(gid, done)) {
            service.proposer().updateBranch(stored(gid), id, payload, translating(done));
        }
    }

    @Override
    public void reportSaga(
            String gid,
            TransactionStatus status,
            String reason,
            Consumer<Result<GlobalTransaction>> done) {
        if (authorize(gid, done)) {
            service.proposer().reportSaga(stored(gid), status, reason, translating(done));
        }
    }

    @Override
    public void read(String gid, Consumer<Result<GlobalTransaction>> done) {
        service.read(stored(gid), translating(done));
    }

    @Override
    public CompletableFuture<Optional<CallHistory>> history(String gid) {
        return service.lookup().history(stored(gid));
    }

    @Override
    public void operate(
            String gid, OperatorRequest request, Consumer<Result<GlobalTransaction>> done) {
        service.proposer().operate(stored(gid), request, translating(done));
    }

    @Override
    public Optional<GlobalTransaction> findLocal(String gid) {
        return Optional.ofNullable(service.lookup().findLocal(stored(gid)))
                .map(NamespaceCoordinator::toClient);
    }

    @Override
    public CompletableFuture<List<GlobalTransaction>> list(
            TransactionFilter filter, Position before, int limit) {
        return service.lookup().list(new TransactionPage(namespace, filter, before, limit));
    }

    @Override
    public Stats stats() {
        return service.stats().values();
    }

    @Override
    public CompletableFuture<Long> oldestOpenMs() {
        return service.lookup().oldestOpenMs();
    }

    @Override
    public CompletableFuture<Long> openCount() {
        return service.lookup().openCount(namespace);
    }

    @Override
    public CompletableFuture<Boolean> hasArchivedOutcomes() {
        return service.lookup().hasArchivedOutcomes(namespace);
    }

    @Override
    public CompletableFuture<List<TransactionDiscrepancy>> reconcile(ReconciliationReport report) {
        return service.reconcile(namespace, report);
    }

    @Override
    public CompletableFuture<List<TransactionDiscrepancy>> discrepancies() {
        return service.discrepancyStore().list(namespace);
    }

    @Override
    public JobScheduler jobs() {
        return service.jobs().in(namespace);
    }

    @Override
    public MessageTopics topics() {
        return service.topics().in(namespace);
    }

    @Override
    public void await(GlobalTransaction known, Duration timeout, Consumer<GlobalTransaction> done) {
        service.await(
                isDefault() ? known : known.withGid(stored(known.gid())),
                timeout,
                latest -> done.accept(toClient(latest)));
    }
}
