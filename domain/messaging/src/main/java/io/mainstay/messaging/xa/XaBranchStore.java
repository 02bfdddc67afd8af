package io.mainstay.messaging.xa;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.table.Tables;
import io.mainstay.messaging.api.XaBranch;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Reads and changes the rows of XA branches. Callbacks run on `thread`.
record XaBranchStore(Tables tables, Executor thread) {
    private static final int MAX_ATTEMPTS = 8;

    /// Computes a branch's next value. It may run several times, also on its own result.
    interface Change {
        Result<XaBranch> apply(@Nullable XaBranch current);
    }

    void list(Consumer<Result<List<XaBranch>>> done) {
        tables.list(XaBranch.TABLE, onThread(done));
    }

    void get(String name, Consumer<Result<XaBranch>> done) {
        tables.get(
                XaBranch.TABLE,
                name,
                onThread(found -> done.accept(found.map(Tables.Versioned::row))));
    }

    /// Applies the change atomically. `done` receives the new value.
    void update(String name, Change change, Consumer<Result<XaBranch>> done) {
        attempt(name, change, MAX_ATTEMPTS, done);
    }

    private void attempt(String name, Change change, int left, Consumer<Result<XaBranch>> done) {
        get(
                name,
                found -> {
                    if (found instanceof Result.Applied(XaBranch current)) {
                        write(current, change, left, done);
                    } else if (found.isRejectedAs(Result.Kind.NOT_FOUND)) {
                        write(null, change, left, done);
                    } else {
                        done.accept(found);
                    }
                });
    }

    private void write(
            @Nullable XaBranch current, Change change, int left, Consumer<Result<XaBranch>> done) {
        Result<XaBranch> changed = change.apply(current);
        if (!(changed instanceof Result.Applied(XaBranch next)) || next.equals(current)) {
            done.accept(changed);
            return;
        }
        Consumer<Result<Result.Empty>> onWritten =
                written -> {
                    boolean isConflict = written.isRejectedAs(Result.Kind.CONFLICT);
                    if (left > 1 && isConflict) {
                        attempt(next.name(), change, left - 1, done);
                    } else if (left > 1 && written instanceof Result.Unknown) {
                        // A rejection of the retry may be an effect of this attempt.
                        attempt(
                                next.name(),
                                change,
                                left - 1,
                                retried ->
                                        done.accept(
                                                retried.isApplied()
                                                        ? retried
                                                        : new Result.Unknown<>(retried.message())));
                    } else if (isConflict) {
                        done.accept(
                                new Result.Rejected<>(Result.Kind.UNAVAILABLE, written.message()));
                    } else {
                        done.accept(written.map(_ -> next));
                    }
                };
        tables.put(XaBranch.TABLE, next, unchangedSince(current), onThread(onWritten));
    }

    /// A branch that stays, because this fails, is found by a later sweep.
    void remove(XaBranch branch, Runnable done) {
        tables.remove(
                XaBranch.TABLE, branch.name(), unchangedSince(branch), onThread(_ -> done.run()));
    }

    private static WriteCondition unchangedSince(@Nullable XaBranch read) {
        return read == null
                ? new WriteCondition.IfAbsent()
                : new WriteCondition.IfVersion(
                        WriteCondition.versionOf(XaBranch.TABLE.codec(), read));
    }

    private <T> Consumer<T> onThread(Consumer<T> done) {
        return result -> thread.execute(() -> done.accept(result));
    }
}
