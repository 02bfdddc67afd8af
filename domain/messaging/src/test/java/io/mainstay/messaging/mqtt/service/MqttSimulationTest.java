package io.mainstay.messaging.mqtt.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;

/// Runs [MqttWorkload] under every fault, on four nodes that gain and lose replicas.
class MqttSimulationTest {
    private static FaultMix faults() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.replicaMoveMs = 1_500;
                    mix.chaosMs = 12_000;
                    mix.opMs = 200;
                });
    }

    @Test
    void messagesAndWillsArriveExactlyOnce() {
        SimulationRunner.run(
                "domain/messaging MqttSimulationTest#messagesAndWillsArriveExactlyOnce",
                3,
                4,
                MqttSimulationTest::faults,
                () -> new MqttWorkload(MqttWorkload.Bug.NONE));
    }

    @Test
    @LongTest
    void plantedBugIsFound() {
        assertThat(
                        SimulationRunner.firstFailure(
                                5,
                                4,
                                MqttSimulationTest::faults,
                                () -> new MqttWorkload(MqttWorkload.Bug.QUEUE_IGNORES_PUBLISH_IDS)))
                .contains("stored twice");
    }
}
