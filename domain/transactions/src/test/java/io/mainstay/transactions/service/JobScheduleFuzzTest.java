package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;

class JobScheduleFuzzTest {

    private static final long NOW_MS = 1_800_000_000_000L;

    /// A schedule that is accepted must also have a next time, or none, without an exception.
    @Test
    void schedules() throws Exception {
        Fuzzer.ofText("30 3 * * *", "*/15 1-5,7 1 JAN-MAR MON", "2026-12-24T18:00:00+01:00")
                .allocating(32 << 20)
                .run(
                        1_000,
                        input -> {
                            JobSchedule schedule;
                            try {
                                schedule =
                                        JobSchedule.parse(
                                                new String(input, StandardCharsets.UTF_8), "UTC");
                            } catch (IllegalArgumentException rejected) {
                                return;
                            }
                            assertThat(schedule.next(NOW_MS)).isGreaterThan(NOW_MS);
                        });
    }
}
