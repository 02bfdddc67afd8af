package io.mainstay.transactions.service;

import com.cronutils.model.Cron;
import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;

import io.mainstay.transactions.api.ScheduledJob;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;

/// The schedule of a job: a cron expression or a single timestamp.
final class JobSchedule {

    private final @Nullable Instant once;
    private final @Nullable ExecutionTime executionTime;
    private final ZoneId zone;

    private JobSchedule(
            @Nullable Instant once, @Nullable ExecutionTime executionTime, ZoneId zone) {
        this.once = once;
        this.executionTime = executionTime;
        this.zone = zone;
    }

    /// @throws IllegalArgumentException with a message for the user, if the schedule or zone is
    ///     invalid
    static JobSchedule parse(String text, String zone) {
        ZoneId zoneId;
        try {
            zoneId = ZoneId.of(zone);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "Unknown time zone '%s'; use a name such as Europe/Berlin".formatted(zone), e);
        }
        if (ScheduledJob.isOneTime(text)) {
            try {
                return new JobSchedule(OffsetDateTime.parse(text).toInstant(), null, zoneId);
            } catch (DateTimeException e) {
                throw new IllegalArgumentException(
                        "Invalid timestamp '%s'; use a format such as 2026-12-24T18:00:00Z"
                                .formatted(text),
                        e);
            }
        }
        try {
            Cron cron =
                    new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX))
                            .parse(text);
            return new JobSchedule(null, ExecutionTime.forCron(cron), zoneId);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Invalid cron expression '%s'; expected minute, hour, day, month and weekday, such as '30 3 * * *': %s"
                            .formatted(text, e.getMessage()),
                    e);
        }
    }

    /// Returns the first due time after `afterMs`, in Unix time; [ScheduledJob#NEVER] if there is
    /// none.
    long next(long afterMs) {
        if (once != null) {
            return once.toEpochMilli() > afterMs ? once.toEpochMilli() : ScheduledJob.NEVER;
        }
        if (executionTime == null) {
            return ScheduledJob.NEVER;
        }
        ZonedDateTime after = Instant.ofEpochMilli(afterMs).atZone(zone);
        return executionTime
                .nextExecution(after)
                .map(time -> time.toInstant().toEpochMilli())
                .orElse(ScheduledJob.NEVER);
    }
}
