package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.transactions.api.ScheduledJob;

import org.junit.jupiter.api.Test;

import java.time.Instant;

/// Tests the due times of job schedules.
class JobScheduleTest {

    private static String next(String schedule, String zone, String after) {
        long next = JobSchedule.parse(schedule, zone).next(Instant.parse(after).toEpochMilli());
        return next == ScheduledJob.NEVER ? "never" : Instant.ofEpochMilli(next).toString();
    }

    @Test
    void cronFieldsUseTheirTimeZone() {
        assertThat(next("30 3 * * *", "UTC", "2026-12-23T04:00:00Z"))
                .isEqualTo("2026-12-24T03:30:00Z");
        assertThat(next("30 3 * * *", "Europe/Berlin", "2026-12-23T01:00:00Z"))
                .isEqualTo("2026-12-23T02:30:00Z");
        assertThat(next("*/15 * * * 1-5", "UTC", "2026-12-25T23:50:00Z"))
                .isEqualTo("2026-12-28T00:00:00Z");
    }

    @Test
    void skippedOrRepeatedHourFiresOnce() {
        // Clocks go from 2 to 3 on 28 March 2027, and from 3 to 2 on 31 October.
        assertThat(next("30 2 * * *", "Europe/Berlin", "2027-03-28T00:00:00Z"))
                .startsWith("2027-03-2");
        String first = next("30 2 * * *", "Europe/Berlin", "2027-10-30T23:00:00Z");
        assertThat(next("30 2 * * *", "Europe/Berlin", first)).startsWith("2027-11-01");
    }

    @Test
    void timestampFiresOnce() {
        assertThat(next("2026-12-24T18:00:00+01:00", "UTC", "2026-12-24T16:00:00Z"))
                .isEqualTo("2026-12-24T17:00:00Z");
        assertThat(next("2026-12-24T18:00:00Z", "UTC", "2026-12-24T18:00:00Z")).isEqualTo("never");
    }

    @Test
    void errorNamesTheInvalidValue() {
        assertThatThrownBy(() -> JobSchedule.parse("61 * * * *", "UTC")).hasMessageContaining("61");
        assertThatThrownBy(() -> JobSchedule.parse("* * * * *", "Mars/Olympus"))
                .hasMessageContaining("Mars/Olympus");
        assertThatThrownBy(() -> JobSchedule.parse("2026-13-01T00:00:00Z", "UTC"))
                .hasMessageContaining("2026-13-01");
    }

    @Test
    void weekdaysAndMonthsCanBeNamed() {
        String after = "2026-12-23T04:00:00Z";
        assertThat(next("0 9 * * TUE", "UTC", after)).isEqualTo("2026-12-29T09:00:00Z");
        assertThat(next("0 9 * * THU-SAT", "UTC", after)).isEqualTo("2026-12-24T09:00:00Z");
        assertThat(next("0 9 1 OCT *", "UTC", after)).isEqualTo("2027-10-01T09:00:00Z");
    }
}
