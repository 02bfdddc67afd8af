package io.mainstay.head.http.transactions;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.mainstay.access.api.SecretRedactor;
import io.mainstay.transactions.api.ScheduledJob;

import org.jspecify.annotations.Nullable;

import java.time.Instant;

/// A scheduled call to a service.
///
/// @param next time of the next run in ISO 8601; `null` if there is none
/// @param last time of the last run; `null` before the first
/// @param parked whether it waits for an operator, because it may have run after a restored backup
record JobJson(
        String name,
        String schedule,
        String zone,
        String target,
        String payload,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String next,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String last,
        String lastTransaction,
        boolean parked) {

    static JobJson of(ScheduledJob job, SecretRedactor redactor) {

        return new JobJson(
                job.name(),
                job.schedule(),
                job.zone(),
                redactor.url(job.target()),
                redactor.value(job.payload()),
                job.nextMs() == ScheduledJob.NEVER
                        ? null
                        : Instant.ofEpochMilli(job.nextMs()).toString(),
                job.lastMs() <= 0 ? null : Instant.ofEpochMilli(job.lastMs()).toString(),
                job.lastGid(),
                job.isParked());
    }
}
