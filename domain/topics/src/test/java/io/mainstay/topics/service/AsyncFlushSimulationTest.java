package io.mainstay.topics.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.ForwardingMachine;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.topics.command.PartitionCommand.ReserveOffsets;

import org.junit.jupiter.api.Test;

import java.util.function.Supplier;

/// Runs a topic with `flush.mode=async` under power cuts. [SimulatedAsyncTopic] has the invariants.
class AsyncFlushSimulationTest {

    private final SimulatedAsyncTopic.Counts counts = new SimulatedAsyncTopic.Counts();

    private static FaultMix powerCuts() {
        FaultMix mix = FaultMix.withGoodClocks(6_000, 100);
        mix.powerMs = 700;
        // A snapshot syncs the journal.
        mix.snapshotBytes = 300_000;
        return mix;
    }

    private static FaultMix killsOnly() {
        FaultMix mix = powerCuts();
        mix.killMs = 700;
        mix.powerMs = 0;
        mix.blackoutMs = 0;
        return mix;
    }

    private void run(String test, int nodes, Supplier<FaultMix> faults) {
        SimulationRunner.run(
                "domain/topics AsyncFlushSimulationTest#" + test,
                3,
                nodes,
                faults,
                () -> new SimulatedAsyncTopic(counts, new SimulatedAsyncTopic.Bug() {}));
        assertThat(counts.acknowledged).isGreaterThan(100);
    }

    @Test
    void noClientStallsOrSkipsRecordsAfterAPowerCut() {
        run("noClientStallsOrSkipsRecordsAfterAPowerCut", 1, AsyncFlushSimulationTest::powerCuts);
        assertThat(counts.lost).isPositive();
    }

    @Test
    void processCrashLosesNothing() {
        run("processCrashLosesNothing", 1, AsyncFlushSimulationTest::killsOnly);
        assertThat(counts.lost).isZero();
    }

    @Test
    void topicThatHasGainedReplicasLosesNothing() {
        run("topicThatHasGainedReplicasLosesNothing", 3, () -> FaultMix.withGoodClocks(6_000, 100));
        assertThat(counts.lost).isZero();
    }

    @Test
    void findsANewTermThatSkipsNoOffsets() {
        assertThat(
                        failureOf(
                                new SimulatedAsyncTopic.Bug() {
                                    @Override
                                    public <C, R> StateMachine<C, R> plant(
                                            StateMachine<C, R> real) {
                                        return new ForwardingMachine<>(real) {
                                            @Override
                                            public void onNewTerm() {}
                                        };
                                    }
                                }))
                .containsAnyOf("is beyond the log end", "is used twice", "SEQUENCE_GAP");
    }

    @Test
    void findsAReservationThatIsTooSmall() {
        assertThat(
                        failureOf(
                                new SimulatedAsyncTopic.Bug() {
                                    @Override
                                    public <C, R> StateMachine<C, R> plant(
                                            StateMachine<C, R> real) {
                                        return withSmallReservations(real);
                                    }
                                }))
                .containsAnyOf("is beyond the log end", "is used twice");
    }

    private static <C, R> StateMachine<C, R> withSmallReservations(StateMachine<C, R> real) {
        return new ForwardingMachine<>(real) {
            @Override
            @SuppressWarnings("unchecked")
            public Applied<R> apply(long offset, long timeMs, C command) {
                return machine.apply(
                        offset,
                        timeMs,
                        command instanceof ReserveOffsets(long partition, int count)
                                ? (C) new ReserveOffsets(partition, count / 100)
                                : command);
            }
        };
    }

    private String failureOf(SimulatedAsyncTopic.Bug bug) {
        return SimulationRunner.firstFailure(
                20,
                1,
                AsyncFlushSimulationTest::powerCuts,
                () -> new SimulatedAsyncTopic(counts, bug));
    }
}
