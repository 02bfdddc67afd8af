package io.mainstay.transactions.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Global transactions: begun by clients, decided in the log, carried out by calls to their branches.
///
/// Whatever is asked twice happens once: a gid names one transaction. `done` is called once, on any thread, when the change is durable. Thread-safe; nothing blocks.
public interface GlobalTransactionCoordinator {

    /// A name that no other transaction has.
    String newGid();

    /// The best of some names that nobody has: transactions that begin here at about the same time
    /// go to the log together, which takes less than one by one.
    ///
    /// @param candidates a new one each time
    String newGid(Supplier<String> candidates);

    /// As above, and quicker, of names that are `prefix` and one of [#GID_CANDIDATES] numbers.
    ///
    /// @param first of these numbers, not negative
    default String newGid(String prefix, long first) {
        return prefix + first;
    }

    /// See [#newGid(String,long)].
    int GID_CANDIDATES = 64;

    /// Returns the first of `count` consecutive positive numbers that rise with time and that no
    /// other node generates.
    long newNumbers(int count);

    /// Whether the cluster writes format level 5. Until then [#updateBranch], [#reportSaga] and
    /// [TransactionMode#STATE_MACHINE] are rejected.
    boolean isFinalized();

    /// The calling thread works in turns, as event loops do: what it asks to change is written with
    /// the end of a turn, by itself if no other node waits for this one, and then it may wait for
    /// the disk some hundred microseconds. That costs much less than to wake others for each
    /// change.
    ///
    /// @param endOfIteration runs a task on the calling thread, after its present turn
    void enableEventLoopBatching(Executor endOfIteration);

    /// What a transaction has that says nothing else.
    TransactionPolicy defaultPolicy();

    /// Takes care of addresses that begin with `scheme://`.
    void registerCaller(String scheme, BranchCaller caller);

    /// As [#prepare], for a gid that [#newGid] has just given: nobody has to look whether it is there already.
    void prepareNew(TransactionDraft draft, Consumer<TransactionOutcome> done);

    /// Notes a transaction whose owner has not decided yet.
    void prepare(TransactionDraft draft, Consumer<TransactionOutcome> done);

    /// Decides that it happens. A saga or message that is not there is made; what is not there otherwise is [TransactionOutcome.NotFound].
    default void submit(TransactionDraft draft, Consumer<TransactionOutcome> done) {
        submit(draft, SubmitOptions.NONE, done);
    }

    /// Submits, and gives a prepared transaction the options that the draft sets.
    void submit(TransactionDraft draft, SubmitOptions options, Consumer<TransactionOutcome> done);

    /// Decides that it does not happen.
    ///
    /// @param reason for people, may be empty
    void abort(String gid, String reason, Consumer<TransactionOutcome> done);

    /// Ends a workflow as its program says.
    ///
    /// @param succeeded otherwise its program has undone what it did
    /// @param result what came of it, or why it failed; at most
    ///     [TransactionLimits#MAX_RESULT_LENGTH] characters
    void finish(String gid, boolean succeeded, String result, Consumer<TransactionOutcome> done);

    /// Adds a branch to a prepared transaction; one of that id is not added again. A workflow gets a step that was taken: its forward way has ended.
    void register(String gid, TransactionBranch branch, Consumer<TransactionOutcome> done);

    /// Adds a branch whose id was generated for this call. Unlike [#register] it is not
    /// idempotent: an id that exists is a [TransactionOutcome.Conflict].
    void addBranch(String gid, TransactionBranch branch, Consumer<TransactionOutcome> done);

    /// Replaces the payload of a branch that has not been committed or rolled back.
    void updateBranch(String gid, String id, String payload, Consumer<TransactionOutcome> done);

    /// Records what a saga's engine reports; see [TransactionMode#STATE_MACHINE].
    ///
    /// @param status `SUBMITTED` or `ABORTING`: the engine is called until it has finished in that
    ///     direction. `SUCCEEDED` or `FAILED`: it has finished
    /// @param reason why the saga is compensated
    void reportSaga(String gid, TransactionStatus status, String reason, Consumer<TransactionOutcome> done);

    /// Reads a transaction linearizably, unlike [#find].
    void read(String gid, Consumer<TransactionOutcome> done);

    /// An operator's word.
    void operate(String gid, OperatorRequest request, Consumer<TransactionOutcome> done);

    Optional<GlobalTransaction> find(String gid);

    /// The newest first.
    ///
    /// @param before only what was created before that Unix time in milliseconds, or is named so much later in the order of gids; see [Position]
    List<GlobalTransaction> list(Predicate<GlobalTransaction> filter, Position before, int limit);

    Stats stats();

    /// Compares what a service says that it has done with the log, as this node has it.
    ///
    /// @param done told where they do not agree, of which the first are also kept for [#discrepancies]; on any thread
    void reconcile(ReconciliationReport report, Consumer<List<TransactionDiscrepancy>> done);

    /// What the last report of each service left open, at whichever node: the first 50 of each.
    List<TransactionDiscrepancy> discrepancies();

    /// Transactions that begin at set times.
    JobScheduler jobs();

    /// Where messages to a topic go.
    MessageTopics topics();

    /// Calls `done` when the transaction has ended or is held up by a call without a result, at the
    /// latest after `limit`, with what it is then; empty if it is not there.
    void await(String gid, Duration timeout, Consumer<Optional<GlobalTransaction>> done);

    /// A place in the list of all transactions, which is in the order of creation, then of gids.
    record Position(long createdMs, String gid) {

        /// In front of all.
        public static final Position START = new Position(Long.MAX_VALUE, "");

        public boolean isBefore(GlobalTransaction other) {
            return other.createdMs() < createdMs
                    || other.createdMs() == createdMs && other.gid().compareTo(gid) > 0;
        }
    }

    /// What an operator may do.
    ///
    /// @param action see [OperatorAction]
    /// @param branch of [OperatorAction#SKIP]: the branch's id, otherwise empty
    /// @param user who does it
    /// @param reason why, for those who look later
    record OperatorRequest(OperatorAction action, String branch, String user, String reason) {}

    /// Numbers are on disk and are never used again.
    enum OperatorAction {
        /// Calls at once what waits for another try.
        RETRY(1),
        /// Undoes what is not decided yet, or a saga that is under way.
        COMPENSATE(2),
        /// Takes a call that has no result for done.
        SKIP(3),
        /// Ends it as failed, whatever its branches are.
        STOP(4);

        private final int number;

        OperatorAction(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }
    }

    /// @param open prepared, submitted or aborting
    /// @param stalled of those: a call had no result
    /// @param parked of those: only an operator goes on
    /// @param oldestMs age of the oldest open one
    /// @param retained ended and not forgotten
    /// @param succeeded since the process started, as the others below
    /// @param callsWithResult answered by branches
    /// @param callsWithoutResult calls without a result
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
