package io.mainstay.transactions.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.Result;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Coordinates global transactions: clients begin them, the raft log records the decision, and
/// calls to the branches (each service's part) execute it.
///
/// Requests are idempotent, because a gid (global transaction id) identifies one transaction.
/// `done` is called once, on any thread, when the change is durable. Thread-safe and non-blocking.
///
/// Every method works on any node. A method that returns a future reads linearizably. The future
/// fails while a raft group that it needs is unavailable; see [#messageOf].
///
/// An instance works in one namespace, which has its own gids, jobs, topics and discrepancies.
/// It rejects changes to [InternalTransactions], except for those of [#operate].
///
/// The duplicate of an earlier change is applied too, so a retry after an unknown result is safe. A
/// transaction that has ended and been purged is not found.
public interface GlobalTransactionCoordinator {

    /// Returns the coordinator for another namespace.
    GlobalTransactionCoordinator in(String namespace);

    /// Returns a unique global transaction id (gid).
    String newGid();

    /// Picks a gid from unique candidates, so that transactions that begin on this node at about
    /// the same time share a raft group. Their log writes can then be batched.
    ///
    /// @param candidates returns a new gid on each call
    String newGid(Supplier<String> candidates);

    /// A faster variant for gids that consist of `prefix` and one of [#GID_CANDIDATES] consecutive
    /// numbers.
    ///
    /// @param first the lowest of these numbers; not negative
    default String newGid(String prefix, long first) {
        return prefix + first;
    }

    /// See [#newGid(String,long)].
    int GID_CANDIDATES = 64;

    /// Returns the first of `count` consecutive positive numbers that rise with time and that no
    /// other node generates.
    long newNumbers(int count);

    /// Declares that the calling thread is an event loop, and batches its changes until the end of
    /// each iteration.
    ///
    /// If no other node is waiting for this one, the calling thread writes the batch itself and may
    /// block on the disk for a few hundred microseconds. That is much cheaper than waking other
    /// threads for each change.
    ///
    /// @param endOfIteration runs a task on the calling thread after its current iteration
    void enableEventLoopBatching(Executor endOfIteration);

    /// Returns the policy for transactions that do not specify their own.
    TransactionPolicy defaultPolicy();

    /// Registers the caller for addresses that begin with `scheme://`.
    void registerCaller(String scheme, BranchCaller caller);

    /// Returns the route to applications that are connected to other nodes.
    ClientRelay clientRelay();

    /// Creates a transaction that its owner will submit or abort later.
    void prepare(TransactionDraft draft, Consumer<Result<GlobalTransaction>> done);

    /// Decides to commit. Creates a saga or message that does not exist yet; for other modes a
    /// missing transaction is [Result.Kind#NOT_FOUND].
    default void submit(TransactionDraft draft, Consumer<Result<GlobalTransaction>> done) {
        submit(draft, SubmitOptions.NONE, done);
    }

    /// Submits, and applies the options that the draft sets to a prepared transaction.
    void submit(
            TransactionDraft draft,
            SubmitOptions options,
            Consumer<Result<GlobalTransaction>> done);

    /// Decides to roll back.
    ///
    /// @param reason human-readable; may be empty
    void abort(String gid, String reason, Consumer<Result<GlobalTransaction>> done);

    /// Ends a workflow with the result that its application reports.
    ///
    /// @param succeeded `false` if the application has rolled back its steps
    /// @param result the result or the failure reason; at most
    ///     [TransactionLimits#MAX_RESULT_LENGTH] characters
    void finish(
            String gid, boolean succeeded, String result, Consumer<Result<GlobalTransaction>> done);

    /// Adds a branch to a prepared transaction, unless one with that id exists. For a workflow, the
    /// branch is an executed step whose forward leg has already ended.
    void register(String gid, TransactionBranch branch, Consumer<Result<GlobalTransaction>> done);

    /// Adds a branch whose id was generated for this call. Unlike [#register] it is not
    /// idempotent: an id that exists is a [TransactionConflict]. A successful outcome lists no
    /// branches.
    void addBranch(String gid, TransactionBranch branch, Consumer<Result<GlobalTransaction>> done);

    /// Replaces the payload of a branch that has not been committed or rolled back. A successful
    /// outcome lists no branches.
    void updateBranch(
            String gid, String id, String payload, Consumer<Result<GlobalTransaction>> done);

    /// Records what a saga's engine reports; see [TransactionMode#STATE_MACHINE].
    ///
    /// @param status `SUBMITTED` or `ABORTING`: the engine is called until it has finished in that
    ///     direction. `SUCCEEDED` or `FAILED`: it has finished
    /// @param reason why the saga is compensated
    void reportSaga(
            String gid,
            TransactionStatus status,
            String reason,
            Consumer<Result<GlobalTransaction>> done);

    /// Reads a transaction linearizably, unlike [#findLocal].
    void read(String gid, Consumer<Result<GlobalTransaction>> done);

    /// Reads the payloads and errors of a transaction's calls; empty if it does not exist.
    CompletableFuture<Optional<CallHistory>> history(String gid);

    /// Executes an operator's request.
    void operate(String gid, OperatorRequest request, Consumer<Result<GlobalTransaction>> done);

    /// Returns the transaction from this node's replica, which may lag. An empty result proves
    /// nothing, except while this node calls one of the transaction's branches.
    Optional<GlobalTransaction> findLocal(String gid);

    /// Lists transactions, newest first, without the payloads of their branches.
    ///
    /// @param before the cursor: returns only transactions created earlier, or in the same
    ///     millisecond with a greater gid; see [Position]
    CompletableFuture<List<GlobalTransaction>> list(
            TransactionFilter filter, Position before, int limit);

    /// Lists only the transactions that also pass a test on this node.
    default CompletableFuture<List<GlobalTransaction>> list(
            TransactionFilter filter,
            Predicate<GlobalTransaction> isVisible,
            Position before,
            int limit) {
        int pageSize = 1_000;
        return list(filter, before, pageSize)
                .thenCompose(
                        page -> {
                            List<GlobalTransaction> visible =
                                    page.stream().filter(isVisible).limit(limit).toList();
                            if (visible.size() == limit || page.size() < pageSize) {
                                return CompletableFuture.completedFuture(visible);
                            }
                            Position next =
                                    new Position(page.getLast().createdMs(), page.getLast().gid());
                            return list(filter, isVisible, next, limit - visible.size())
                                    .thenApply(
                                            rest ->
                                                    Stream.concat(visible.stream(), rest.stream())
                                                            .toList());
                        });
    }

    /// Returns the cluster's stats for all namespaces together. They are a few seconds old at most,
    /// but an unavailable raft group counts with its last known values.
    Stats stats();

    /// Returns the age of the oldest open transaction in any namespace, or 0.
    CompletableFuture<Long> oldestOpenMs();

    /// Returns the number of this namespace's unfinished transactions.
    CompletableFuture<Long> openCount();

    /// Checks whether this namespace has ended transactions that can be read by gid, but not listed.
    CompletableFuture<Boolean> hasArchivedOutcomes();

    /// Compares a service's report with the log. The first discrepancies are also stored for
    /// [#discrepancies].
    CompletableFuture<List<TransactionDiscrepancy>> reconcile(ReconciliationReport report);

    /// Returns the first 50 discrepancies from the latest report of each service, whichever node
    /// received it.
    CompletableFuture<List<TransactionDiscrepancy>> discrepancies();

    /// Returns the scheduler for transactions that begin at set times.
    JobScheduler jobs();

    /// Returns the topics of transactional messages.
    MessageTopics topics();

    /// Calls `done` with the transaction's state once it has ended or is waiting to retry a call,
    /// or with its last known state when the timeout expires.
    ///
    /// @param known the state that a request has returned
    void await(GlobalTransaction known, Duration timeout, Consumer<GlobalTransaction> done);

    /// Returns the message for a client about a future that has failed.
    static String messageOf(Throwable failure) {
        return String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure).getMessage());
    }

    /// A cursor in the list of all transactions, which is ordered by creation time and then by gid.
    record Position(long createdMs, String gid) {

        /// The position before the first transaction.
        public static final Position START = new Position(Long.MAX_VALUE, "");

        public boolean isBefore(GlobalTransaction other) {
            return other.createdMs() < createdMs
                    || other.createdMs() == createdMs && other.gid().compareTo(gid) > 0;
        }
    }

    /// An operator's manual intervention in a transaction.
    ///
    /// @param branch the branch id for [OperatorAction#SKIP], otherwise empty
    /// @param user the operator
    /// @param reason recorded for auditing
    record OperatorRequest(OperatorAction action, String branch, String user, String reason) {}

    /// The numbers are persisted and must never be reused.
    enum OperatorAction implements NumberedEnum {
        /// Immediately retries the calls that are waiting for a retry.
        RETRY(1),
        /// Rolls back an undecided transaction or a running saga.
        COMPENSATE(2),
        /// Treats a call without a result as completed.
        SKIP(3),
        /// Marks the transaction as failed, regardless of the state of its branches.
        STOP(4),
        /// Commits a transaction that is [in doubt][GlobalTransaction#isInDoubt]. A saga or workflow
        /// resumes, and may still fail.
        @Since(FormatLevel.V0_5)
        COMMIT(5);

        private final int number;

        OperatorAction(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// @param open transactions that are prepared, submitted or aborting
    /// @param stalled open transactions with a call that had no result
    /// @param parked open transactions that need an operator
    /// @param oldestMs the age of the oldest open transaction
    /// @param retained transactions that have ended and are not purged yet
    /// @param succeeded counted since the process started, like the following counters
    record Stats(
            long open,
            long stalled,
            long parked,
            long oldestMs,
            long retained,
            long succeeded,
            long failed,
            long callsWithResult,
            long callsWithoutResult) {}
}
