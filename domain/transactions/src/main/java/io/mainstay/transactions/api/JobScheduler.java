package io.mainstay.transactions.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Manages scheduled jobs.
///
/// Each run becomes a global transaction with one branch, the call to the service. The
/// transaction's id (gid) is derived from the job and the due time. So node failures never start a
/// run twice, and the call is retried until the service responds.
///
/// `done` is called once, on any thread. Thread-safe and non-blocking.
public interface JobScheduler {

    int MAX_JOBS = 10_000;
    int MAX_PAYLOAD_CHARS = 64 << 10;

    /// Returns the namespace's jobs, sorted by name.
    CompletableFuture<List<ScheduledJob>> all();

    /// Returns the number of jobs in all namespaces.
    CompletableFuture<Long> totalCount();

    /// Creates a job, or replaces the one with the same name. The scheduler sets `nextMs`, and
    /// keeps `lastMs` and `lastGid`.
    default void put(ScheduledJob job, Consumer<Result<Result.Empty>> done) {
        putIf(WriteCondition.ALWAYS, job, done);
    }

    /// Like [#put], if the condition holds for the job's [version][ScheduledJob#version].
    void putIf(WriteCondition condition, ScheduledJob job, Consumer<Result<Result.Empty>> done);

    void remove(String name, Consumer<Result<Result.Empty>> done);

    /// Lets a [parked][ScheduledJob#isParked] job run now, or skips its run. Any other job is
    /// [Result.Kind#NOT_FOUND].
    void resolve(String name, boolean runs, Consumer<Result<Result.Empty>> done);
}
