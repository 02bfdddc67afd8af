package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.payload.PayloadOwner;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;

/// The exponential backoff of a job that fails, which may have copied a whole segment in vain. One
/// job writes at a time; any thread reads.
final class JobBackoff {
    private static final Logger LOG = LoggerFactory.getLogger(JobBackoff.class);
    private static final int MAX_DOUBLINGS = 6;

    private record Failure(String error, int repeats, long retryAt) {}

    private final JobSteps steps;
    private final PayloadOwner group;
    private final String activity;
    private volatile @Nullable Failure last;

    JobBackoff(JobSteps steps, PayloadOwner group, String activity) {
        this.steps = steps;
        this.group = group;
        this.activity = activity;
    }

    boolean isDue() {
        Failure failure = last;
        return failure == null || steps.now() - failure.retryAt >= 0;
    }

    /// Returns the error if a retry has failed too. A single failure is usually a lost race, with a
    /// backup for example.
    @Nullable String persistentError() {
        Failure failure = last;
        return failure != null && failure.repeats > 0 ? failure.error : null;
    }

    /// Records the outcome of a job.
    CompletableFuture<?> track(CompletableFuture<?> job) {
        return job.whenComplete((_, cause) -> last = cause == null ? null : onFailure(cause));
    }

    private Failure onFailure(Throwable cause) {
        Failure previous = last;
        int repeats = previous == null ? 0 : previous.repeats + 1;
        String error =
                "Raft group %s cannot %s: %s"
                        .formatted(group.name(), activity, JobSteps.describe(cause));
        if (repeats > 0 && !error.equals(persistentError())) {
            LOG.warn("{}; retrying", error);
        } else {
            LOG.debug(error, cause);
        }
        return new Failure(
                error,
                repeats,
                steps.now()
                        + (steps.policy.checkInterval().toNanos()
                                << Math.min(repeats, MAX_DOUBLINGS)));
    }
}
