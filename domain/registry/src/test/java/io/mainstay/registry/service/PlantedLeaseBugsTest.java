package io.mainstay.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.relay.HeartbeatBatch;
import io.mainstay.registry.relay.HeartbeatBatch.Heartbeat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.function.UnaryOperator;

/// Verifies that [LeaseFaultSimulation] detects each planted bug in heartbeat forwarding within a
/// few seeds.
class PlantedLeaseBugsTest {

    private static final int SEEDS = 20;

    enum Bug implements UnaryOperator<HeartbeatBatch> {
        /// Batches do not carry their send time.
        SEND_TIME_OMITTED {
            @Override
            public HeartbeatBatch apply(HeartbeatBatch batch) {
                return with(batch, 0, batch.heartbeats());
            }
        },
        HEARTBEAT_AGES_INFLATED {
            @Override
            public HeartbeatBatch apply(HeartbeatBatch batch) {
                List<Heartbeat> heartbeats =
                        batch.heartbeats().stream()
                                .map(
                                        heartbeat ->
                                                new Heartbeat(
                                                        heartbeat.key(),
                                                        heartbeat.ageMs() + 2_500,
                                                        heartbeat.address(),
                                                        heartbeat.session()))
                                .toList();
                return with(batch, batch.sentNanos(), heartbeats);
            }
        },
        SOME_HEARTBEATS_DROPPED {
            private int batchCount;

            @Override
            public HeartbeatBatch apply(HeartbeatBatch batch) {
                List<Heartbeat> heartbeats = batchCount++ % 4 == 0 ? batch.heartbeats() : List.of();
                return with(batch, batch.sentNanos(), heartbeats);
            }
        },
        /// Each heartbeat gets the send time of its batch, even when it is resent.
        HEARTBEAT_AGES_OMITTED {
            @Override
            public HeartbeatBatch apply(HeartbeatBatch batch) {
                List<Heartbeat> heartbeats =
                        batch.heartbeats().stream()
                                .map(
                                        heartbeat ->
                                                new Heartbeat(
                                                        heartbeat.key(),
                                                        0,
                                                        heartbeat.address(),
                                                        heartbeat.session()))
                                .toList();
                return with(batch, batch.sentNanos(), heartbeats);
            }
        };

        private static HeartbeatBatch with(
                HeartbeatBatch batch, long sentNanos, List<Heartbeat> heartbeats) {
            return new HeartbeatBatch(
                    sentNanos,
                    batch.complete(),
                    batch.stalledMs(),
                    batch.counts(),
                    batch.suspended(),
                    heartbeats,
                    batch.sessionEnds(),
                    batch.hosts());
        }
    }

    @ParameterizedTest
    @EnumSource
    void isDetected(Bug bug) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            List<String> violations = LeaseFaultSimulation.run(seed, bug);
            if (!violations.isEmpty()) {
                System.out.printf("%s: seed %d: %s%n", bug, seed, violations.getFirst());
                assertThat(LeaseFaultSimulation.run(seed, batch -> batch))
                        .as("without it")
                        .isEmpty();
                return;
            }
        }
        throw new AssertionError(bug + " was not found within " + SEEDS + " seeds");
    }
}
