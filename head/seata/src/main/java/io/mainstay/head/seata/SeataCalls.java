package io.mainstay.head.seata;

import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Credentials;
import io.mainstay.head.base.Verdict;
import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.Draft;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.Leg;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Granted;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Held;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Unavailable;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.Terms;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.api.Transactions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What this node does about each question. Thread-safe; answers come on any thread.
final class SeataCalls {

    /// Who asks for the end is answered within this time, whether it has come or not: clients wait for 30 s.
    private static final Duration MOST_WAITED = Duration.ofSeconds(20);

    private static final long RETRY_MS = 1_000;
    private static final int MAX_ROWS_LENGTH = 250_000;

    /// The access key, as the client adds it to what it says of itself.
    private static final Pattern ACCESS_KEY = Pattern.compile("(?m)^ak=(.+)$");

    private final Transactions transactions;
    private final RowLocks locks;
    private final Authenticator authenticator;
    private final Ids ids;

    SeataCalls(Transactions transactions, RowLocks locks, Authenticator authenticator, Ids ids) {
        this.transactions = transactions;
        this.locks = locks;
        this.authenticator = authenticator;
        this.ids = ids;
    }

    /// See [Transactions#changesInTurns].
    void changesInTurns(Executor endOfTurn) {
        transactions.changesInTurns(endOfTurn);
    }

    /// Whether the application may come in: where credentials are needed, its access key is a token of a user.
    void enter(Asked.Register who, Consumer<Boolean> done) {
        if (!authenticator.required()) {
            done.accept(true);
            return;
        }
        Matcher key = ACCESS_KEY.matcher(who.extra());
        if (!key.find()) {
            done.accept(false);
            return;
        }
        authenticator.check(
                new Credentials.Bearer(key.group(1).strip()),
                verdict ->
                        done.accept(
                                verdict instanceof Verdict.Granted granted
                                        && Rights.mayBegin(granted.principal())));
    }

    /// @param application who asks
    /// @param done gets the body of the answer
    void serve(Asked asked, String application, Consumer<byte[]> done) {
        switch (asked) {
            case Asked.Begin begin -> begin(begin, application, done);
            case Asked.Commit(String xid) -> commit(xid, done);
            case Asked.Rollback(String xid) -> rollBack(xid, done);
            case Asked.Status(String xid) ->
                    done.accept(
                            Answers.ended(
                                    Kind.STATUS,
                                    transactions
                                            .find(xid)
                                            .map(now -> Answers.status(now, false))
                                            .orElse(Answers.gone())));
            case Asked.Report(String xid, int status) -> report(xid, status, done);
            case Asked.Branch branch -> branch(branch, application, done);
            case Asked.BranchReport _ -> done.accept(Answers.reported());
            case Asked.LockQuery query ->
                    locks.isFree(
                            query.resource(),
                            query.xid(),
                            RowNames.of(query.rows()),
                            free -> done.accept(Answers.lockable(free)));
            case Asked.Merged(List<Asked> all) -> merged(all, application, done);
            case Asked.Register _ -> throw new IllegalArgumentException("who are you now?");
        }
    }

    private void merged(List<Asked> all, String application, Consumer<byte[]> done) {
        byte[][] answers = new byte[all.size()][];
        AtomicInteger left = new AtomicInteger(all.size());
        for (int i = 0; i < answers.length; i++) {
            int place = i;
            serve(
                    all.get(i),
                    application,
                    answer -> {
                        answers[place] = answer;
                        if (left.decrementAndGet() == 0) {
                            done.accept(Answers.merged(Arrays.asList(answers)));
                        }
                    });
        }
    }

    private Draft draft(String xid, long timeoutMs, String name, String application) {
        Terms usual = transactions.usualTerms();
        Terms terms =
                new Terms(
                        timeoutMs,
                        Math.max(usual.requestMs(), 10_000),
                        RETRY_MS,
                        usual.longestRetryMs(),
                        usual.giveUpMs(),
                        0,
                        0,
                        usual.headers());
        return new Draft(xid, Mode.XA, terms, "", name, application, List.of());
    }

    private void begin(Asked.Begin begin, String application, Consumer<byte[]> done) {
        String xid = ids.xid(transactions);
        transactions.prepareNew(
                draft(xid, Math.max(1, begin.timeoutMs()), begin.name(), application),
                outcome ->
                        done.accept(
                                outcome instanceof TransactionOutcome.Done
                                        ? Answers.begun(xid)
                                        : Answers.notBegun(outcome.toString())));
    }

    private void commit(String xid, Consumer<byte[]> done) {
        transactions.submit(
                draft(xid, 0, "", ""),
                outcome -> {
                    switch (outcome) {
                        case TransactionOutcome.Done(var now) -> committed(now, done);
                        case TransactionOutcome.Conflict(var now, var _) ->
                                done.accept(Answers.ended(Kind.COMMIT, Answers.status(now, true)));
                        case TransactionOutcome.NotFound() ->
                                done.accept(Answers.ended(Kind.COMMIT, Answers.gone()));
                        case TransactionOutcome.Refused(var _, String why) ->
                                done.accept(Answers.notEnded(Kind.COMMIT, why));
                        case TransactionOutcome.Unknown(String why) ->
                                done.accept(Answers.notEnded(Kind.COMMIT, why));
                    }
                });
    }

    /// Nothing can undo it any more, so its rows are free. Local transactions are committed already where the client undoes by its own log (AT): what is left is to
    /// clean up, and nobody waits for that.
    private void committed(GlobalTransaction now, Consumer<byte[]> done) {
        if (free(now) == now.branches().size()) {
            done.accept(Answers.ended(Kind.COMMIT, Answers.committed()));
        } else {
            end(Kind.COMMIT, now.gid(), done);
        }
    }

    private void end(int kind, String xid, Consumer<byte[]> done) {
        transactions.await(
                xid,
                MOST_WAITED,
                found -> {
                    found.filter(now -> now.status() == Status.FAILED).ifPresent(this::free);
                    done.accept(
                            Answers.ended(
                                    kind,
                                    found.map(now -> Answers.status(now, kind == Kind.COMMIT))
                                            .orElse(Answers.gone())));
                });
    }

    /// Frees its rows; returns how many of its branches are of the mode that takes some.
    private int free(GlobalTransaction owner) {
        List<String> databases = new ArrayList<>();
        int locking = 0;
        for (Branch branch : owner.branches()) {
            Target target = Target.of(branch.forward().target());
            if (target.type() == BranchType.AT) {
                locking++;
                if (!databases.contains(target.resource())) {
                    databases.add(target.resource());
                    locks.release(target.resource(), owner.gid(), List.of());
                }
            }
        }
        return locking;
    }

    private void rollBack(String xid, Consumer<byte[]> done) {
        transactions.abort(
                xid,
                "its application rolled it back",
                outcome -> {
                    switch (outcome) {
                        case TransactionOutcome.Done _ -> end(Kind.ROLLBACK, xid, done);
                        case TransactionOutcome.Conflict(var now, var _) ->
                                done.accept(
                                        Answers.ended(Kind.ROLLBACK, Answers.status(now, false)));
                        case TransactionOutcome.NotFound() ->
                                done.accept(Answers.ended(Kind.ROLLBACK, Answers.gone()));
                        case TransactionOutcome.Refused(var _, String why) ->
                                done.accept(Answers.notEnded(Kind.ROLLBACK, why));
                        case TransactionOutcome.Unknown(String why) ->
                                done.accept(Answers.notEnded(Kind.ROLLBACK, why));
                    }
                });
    }

    /// Of a saga that its client drives: there is nobody to call, so it ends as it says.
    private void report(String xid, int status, Consumer<byte[]> done) {
        Consumer<TransactionOutcome> answered =
                _ -> done.accept(Answers.ended(Kind.REPORT, status));
        if (status == Answers.committed()) {
            transactions.submit(draft(xid, 0, "", ""), answered);
        } else {
            transactions.abort(xid, "its application reported status " + status, answered);
        }
    }

    private void branch(Asked.Branch asked, String application, Consumer<byte[]> done) {
        List<String> rows =
                asked.type() == BranchType.AT ? RowNames.of(asked.rows()) : new ArrayList<>();
        if (rows.isEmpty()) {
            register(asked, application, List.of(), done);
        } else if (asked.rows().length() > MAX_ROWS_LENGTH) {
            done.accept(
                    Answers.noBranch(
                            "the names of its rows have more than %d characters"
                                    .formatted(MAX_ROWS_LENGTH),
                            Answers.BRANCH_FAILED));
        } else {
            locks.acquire(
                    asked.resource(),
                    asked.xid(),
                    rows,
                    outcome -> {
                        switch (outcome) {
                            case Granted(List<String> fresh) ->
                                    register(asked, application, fresh, done);
                            case Held(String row, String owner) -> done.accept(held(row, owner));
                            case Unavailable(String why) ->
                                    done.accept(Answers.noBranch(why, Answers.BRANCH_FAILED));
                        }
                    });
        }
    }

    private byte[] held(String row, String owner) {
        boolean undone =
                transactions.find(owner).filter(now -> now.status() == Status.ABORTING).isPresent();
        return Answers.noBranch(
                "the row %s is held by %s".formatted(row, owner),
                undone ? Answers.ROW_HELD_GIVE_UP : Answers.ROW_HELD);
    }

    /// @param fresh rows that were taken for it
    private void register(
            Asked.Branch asked, String application, List<String> fresh, Consumer<byte[]> done) {
        long id = ids.branch();
        String target = new Target(asked.type(), application, asked.resource()).toString();
        transactions.register(
                asked.xid(),
                new Branch(
                        Long.toString(id), asked.data(), List.of(), Leg.to(target), Leg.to(target)),
                outcome -> {
                    if (outcome instanceof TransactionOutcome.Done) {
                        done.accept(Answers.branch(id));
                        return;
                    }
                    // Not where nobody knows: if the branch is there, it needs its rows.
                    if (!fresh.isEmpty() && !(outcome instanceof TransactionOutcome.Unknown)) {
                        locks.release(asked.resource(), asked.xid(), fresh);
                    }
                    done.accept(refused(outcome));
                });
    }

    private static byte[] refused(TransactionOutcome outcome) {
        return switch (outcome) {
            case TransactionOutcome.NotFound() ->
                    Answers.noBranch("there is no such transaction", Answers.NO_TRANSACTION);
            case TransactionOutcome.Conflict(var _, String why) ->
                    Answers.noBranch(why, Answers.NOT_ACTIVE);
            case TransactionOutcome.Refused(var _, String why) ->
                    Answers.noBranch(why, Answers.BRANCH_FAILED);
            case TransactionOutcome.Unknown(String why) ->
                    Answers.noBranch(why, Answers.BRANCH_FAILED);
            case TransactionOutcome.Done _ ->
                    throw new IllegalArgumentException("that is no refusal");
        };
    }
}
