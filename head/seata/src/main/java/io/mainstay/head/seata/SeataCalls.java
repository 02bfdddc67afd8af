package io.mainstay.head.seata;

import io.mainstay.common.Result;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionConflict;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionKind;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Handles the requests of Seata clients. Thread-safe; responses are delivered on any thread.
final class SeataCalls {

    private static final Logger LOG = LoggerFactory.getLogger(SeataCalls.class);

    /// A commit or rollback gets a response within this time, even if it has not finished. Clients
    /// time out after 30 s.
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private static final long RETRY_MS = 1_000;

    /// The backoff before a decision is proposed again, as during a failover.
    private static final long PROPOSAL_BACKOFF_MS = 200;

    private final GlobalTransactionCoordinator transactions;
    private final RowLocks locks;
    private final Clock clock;
    private final SagaRecovery sagas;
    private final BranchRegistrar branches;

    SeataCalls(
            GlobalTransactionCoordinator transactions,
            RowLocks locks,
            Clock clock,
            SagaRecovery sagas) {
        this.transactions = transactions;
        this.locks = locks;
        this.clock = clock;
        this.sagas = sagas;
        this.branches = new BranchRegistrar(transactions, locks);
    }

    /// See [GlobalTransactionCoordinator#enableEventLoopBatching].
    void enableEventLoopBatching(Executor endOfIteration) {
        transactions.enableEventLoopBatching(endOfIteration);
    }

    /// @param done receives the response body
    void handle(SeataRequest request, SeataClient client, Consumer<byte[]> done) {
        if (request instanceof SeataRequest.Merged) {
            dispatch(request, client, done);
            return;
        }
        client.traffic().onRequest();
        dispatch(
                request,
                client,
                response -> {
                    if (SeataResponses.isFailure(response)) {
                        client.traffic().onError();
                    }
                    done.accept(response);
                });
    }

    private void dispatch(SeataRequest request, SeataClient client, Consumer<byte[]> done) {
        switch (request) {
            case SeataRequest.Begin begin -> begin(begin, client, done);
            case SeataRequest.Commit(String xid) -> commit(xid, TransactionMode.XA, client, done);
            case SeataRequest.Rollback(String xid) -> rollBack(xid, client, done);
            case SeataRequest.Status(String xid) ->
                    withRetries(
                            client,
                            callback -> transactions.read(xid, callback),
                            outcome -> done.accept(status(SeataMessageType.STATUS, outcome)));
            case SeataRequest.GlobalReport report ->
                    withRetries(
                            client,
                            callback -> sagas.report(report, client, callback),
                            outcome -> done.accept(status(SeataMessageType.REPORT, outcome)));
            case SeataRequest.BranchRegister branch -> branches.register(branch, client, done);
            case SeataRequest.BranchReport report
                    when report.status() == SeataBranchResponse.PHASE_ONE_PREPARE_FAILED ->
                    branches.report(
                            report,
                            client,
                            response ->
                                    abortUnprepared(report, client, () -> done.accept(response)));
            case SeataRequest.BranchReport report -> branches.report(report, client, done);
            case SeataRequest.LockQuery query -> branches.queryLocks(query, done);
            case SeataRequest.Merged(List<SeataRequest> all) -> handleMerged(all, client, done);
            case SeataRequest.Register _ ->
                    throw new IllegalArgumentException(
                            "a registration is not allowed inside a merged message");
        }
    }

    /// Aborts the transaction of an XA branch that could not be prepared. The client prepares when
    /// the connection is closed, where Spring ignores exceptions, so the TM would still commit.
    private void abortUnprepared(
            SeataRequest.BranchReport report, SeataClient client, Runnable done) {
        String id = Long.toString(report.branch());
        String reason = "the XA branch " + id + " could not be prepared";
        withRetries(
                client,
                callback ->
                        branches.readReported(
                                report,
                                client,
                                outcome -> {
                                    if (outcome.isApplied()) {
                                        transactions.abort(report.xid(), reason, callback);
                                    } else {
                                        callback.accept(outcome);
                                    }
                                }),
                _ -> done.run());
    }

    private void handleMerged(List<SeataRequest> all, SeataClient client, Consumer<byte[]> done) {
        if (all.isEmpty()) {
            done.accept(SeataResponses.merged(List.of()));
            return;
        }
        byte[][] responses = new byte[all.size()][];
        AtomicInteger remaining = new AtomicInteger(all.size());
        for (int i = 0; i < responses.length; i++) {
            int index = i;
            handle(
                    all.get(i),
                    client,
                    response -> {
                        responses[index] = response;
                        if (remaining.decrementAndGet() == 0) {
                            done.accept(SeataResponses.merged(Arrays.asList(responses)));
                        }
                    });
        }
    }

    private TransactionDraft draft(String xid, long timeoutMs, String name, String application) {
        TransactionPolicy defaults = transactions.defaultPolicy();
        TransactionPolicy policy =
                new TransactionPolicy(
                        timeoutMs,
                        Math.max(defaults.requestMs(), 10_000),
                        RETRY_MS,
                        defaults.maxRetryMs(),
                        defaults.parkAfterMs(),
                        0,
                        0,
                        defaults.headers());
        return new TransactionDraft(
                xid,
                TransactionMode.XA,
                policy,
                TransactionKind.SEATA,
                name,
                application,
                List.of());
    }

    private void begin(SeataRequest.Begin begin, SeataClient client, Consumer<byte[]> done) {
        // Clients send the requests of a transaction to the address in its xid.
        String xid =
                transactions.newGid(
                        client.nodeAddress() + ":",
                        transactions.newNumbers(GlobalTransactionCoordinator.GID_CANDIDATES));
        TransactionDraft draft =
                draft(xid, Math.max(1, begin.timeoutMs()), begin.name(), client.application());
        transactions.prepare(
                SagaRecovery.isSaga(begin.name()) ? sagas.withEngine(draft, client) : draft,
                outcome ->
                        done.accept(
                                outcome.isApplied()
                                        ? SeataResponses.beginSuccess(xid)
                                        : SeataResponses.beginFailure(outcome.message())));
    }

    /// Repeats an idempotent operation until its outcome is known.
    ///
    /// Seata's clients ignore the result code of a global commit, so an error response would look
    /// like a success. If the outcome stays unknown, the connection is closed without a response.
    /// The client then retries, and finally throws.
    private void withRetries(
            SeataClient client,
            Consumer<Consumer<Result<GlobalTransaction>>> operation,
            Consumer<Result<GlobalTransaction>> done) {
        attempt(client, clock.nanoTime() + MAX_WAIT.toNanos(), operation, done);
    }

    private void attempt(
            SeataClient client,
            long deadlineNanos,
            Consumer<Consumer<Result<GlobalTransaction>>> operation,
            Consumer<Result<GlobalTransaction>> done) {
        operation.accept(
                outcome -> {
                    if (!isTransient(outcome)) {
                        done.accept(outcome);
                    } else if (clock.nanoTime() - deadlineNanos >= 0
                            || client.loop().isShutdown()) {
                        LOG.warn(
                                "Closing the Seata connection from {}, because its request kept failing: {}",
                                client.address(),
                                outcome.message());
                        client.disconnect().run();
                    } else {
                        var _ =
                                client.loop()
                                        .schedule(
                                                () ->
                                                        attempt(
                                                                client,
                                                                deadlineNanos,
                                                                operation,
                                                                done),
                                                PROPOSAL_BACKOFF_MS,
                                                TimeUnit.MILLISECONDS);
                    }
                });
    }

    private static boolean isTransient(Result<?> result) {
        return result.isRetriable() || result.isRejectedAs(Result.Kind.LIMIT);
    }

    /// Returns the response that carries the transaction's status.
    private static byte[] status(int type, Result<GlobalTransaction> outcome) {
        return SeataResponses.globalStatus(
                type,
                switch (outcome) {
                    case Result.Applied(var transaction) ->
                            GlobalStatus.of(transaction, type == SeataMessageType.COMMIT);
                    case Result.Rejected(TransactionConflict(var transaction), _) ->
                            GlobalStatus.of(transaction, type == SeataMessageType.COMMIT);
                    // Not found, or an xid that no transaction can have.
                    default -> GlobalStatus.FINISHED;
                });
    }

    private void commit(
            String xid, TransactionMode mode, SeataClient client, Consumer<byte[]> done) {
        TransactionDraft draft =
                new TransactionDraft(
                        xid, mode, transactions.defaultPolicy(), "", "", "", List.of());
        withRetries(
                client,
                callback -> transactions.submit(draft, callback),
                outcome -> {
                    if (outcome instanceof Result.Applied(var transaction)) {
                        onCommitted(transaction, done);
                    } else if (outcome
                                    instanceof
                                    Result.Rejected(TransactionConflict(var transaction), _)
                            && mode == TransactionMode.XA
                            && transaction.mode() == TransactionMode.STATE_MACHINE) {
                        commit(xid, TransactionMode.STATE_MACHINE, client, done);
                    } else {
                        done.accept(status(SeataMessageType.COMMIT, outcome));
                    }
                });
    }

    /// Releases the row locks, because the transaction can no longer be rolled back. AT branches
    /// have already committed locally and only need their undo logs deleted, so the response does
    /// not wait for them.
    private void onCommitted(GlobalTransaction transaction, Consumer<byte[]> done) {
        // A saga may still be compensated, and keeps its row locks until it has ended.
        if (!transaction.hasEngine()
                && releaseLocks(transaction) == transaction.branches().size()) {
            done.accept(
                    SeataResponses.globalStatus(SeataMessageType.COMMIT, GlobalStatus.COMMITTED));
        } else {
            awaitEnd(SeataMessageType.COMMIT, transaction, done);
        }
    }

    private void awaitEnd(int type, GlobalTransaction decided, Consumer<byte[]> done) {
        transactions.await(
                decided,
                MAX_WAIT,
                latest -> {
                    if (latest.status() == TransactionStatus.FAILED) {
                        releaseLocks(latest);
                    }
                    done.accept(status(type, new Result.Applied<>(latest)));
                });
    }

    /// Releases the transaction's row locks, and returns the number of its AT branches.
    private int releaseLocks(GlobalTransaction owner) {
        List<String> databases = new ArrayList<>();
        int atBranches = 0;
        for (TransactionBranch branch : owner.branches()) {
            if (!branch.forward().target().startsWith(TransactionKind.SEATA)) {
                continue;
            }
            SeataBranchTarget target = SeataBranchTarget.of(branch.forward().target());
            if (target.type() == SeataBranchType.AT) {
                atBranches++;
                if (!databases.contains(target.resource())) {
                    databases.add(target.resource());
                    locks.release(target.resource(), owner.gid(), List.of(), () -> {});
                }
            }
        }
        return atBranches;
    }

    private void rollBack(String xid, SeataClient client, Consumer<byte[]> done) {
        withRetries(
                client,
                callback -> transactions.abort(xid, "rolled back by the application", callback),
                outcome -> {
                    if (outcome instanceof Result.Applied(var transaction)) {
                        awaitEnd(SeataMessageType.ROLLBACK, transaction, done);
                    } else {
                        done.accept(status(SeataMessageType.ROLLBACK, outcome));
                    }
                });
    }
}
