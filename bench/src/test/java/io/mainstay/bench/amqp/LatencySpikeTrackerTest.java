package io.mainstay.bench.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Instant;

class LatencySpikeTrackerTest {

    private static final long MS = 1_000_000;

    @Test
    void consecutiveLateMessagesFormOneSpike() {
        LatencySpikeTracker spikes =
                new LatencySpikeTracker(Instant.parse("2026-01-02T03:04:05Z"), 7);
        assertThat(spikes.describe()).isEqualTo("0 times over 5 ms");
        spikes.onDelivery(7 + 100 * MS, 4_000);
        spikes.onDelivery(7 + 200 * MS, 9_000);
        spikes.onDelivery(7 + 201 * MS, 8_000);
        spikes.onDelivery(7 + 300 * MS, 20_000);
        assertThat(spikes.describe())
                .isEqualTo(
                        "2 times over 5 ms: 20 ms at 03:04:05.300 (1 messages), 9 ms at 03:04:05.200 (2 messages)");
    }
}
