package io.mainstay.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.service.IsolationDetector.Decision;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

class IsolationDetectorTest {

    private static final int GROUP = 7;
    private static final InstanceKey KEY = new InstanceKey("default", "ORDERS", "one");

    private final IsolationDetector detector =
            new IsolationDetector(Duration.ofSeconds(10), Set.of("strict"));

    private static long at(int seconds) {
        // Monotonic time may be negative.
        return TimeUnit.SECONDS.toNanos(seconds - 30);
    }

    private void leader(int leader, int second) {
        detector.update(Map.of(GROUP, leader), at(second));
    }

    @Test
    void registrationIsRedirectedOnceThenAccepted() {
        leader(2, 0);
        assertThat(detector.decide(GROUP, KEY, at(0))).isEqualTo(Decision.PROPOSE);
        leader(-1, 1);
        leader(-1, 5);
        assertThat(detector.decide(GROUP, KEY, at(10))).isEqualTo(Decision.PROPOSE);
        assertThat(detector.decide(GROUP, KEY, at(11))).isEqualTo(Decision.REDIRECT);
        assertThat(detector.decide(GROUP, KEY, at(41))).isEqualTo(Decision.ACCEPT_PROVISIONALLY);
        assertThat(detector.decide(GROUP, KEY, at(400)))
                .as("forgotten")
                .isEqualTo(Decision.REDIRECT);
        leader(1, 401);
        assertThat(detector.decide(GROUP, KEY, at(401))).isEqualTo(Decision.PROPOSE);
        assertThat(detector.isRecovering(GROUP, at(460))).isTrue();
        assertThat(detector.isRecovering(GROUP, at(461))).isFalse();
    }

    @Test
    void consistentNamespaceAcceptsNoProvisionalRegistrations() {
        leader(-1, 0);
        InstanceKey strict = new InstanceKey("strict", "ORDERS", "one");
        assertThat(detector.decide(GROUP, strict, at(20))).isEqualTo(Decision.PROPOSE);
        assertThat(
                        new IsolationDetector(
                                        Duration.ZERO, Set.of(IsolationDetector.ALL_NAMESPACES))
                                .allowsProvisional("default"))
                .isFalse();
    }

    @Test
    void shortElectionStartsNoRecovery() {
        leader(-1, 0);
        leader(3, 9);
        assertThat(detector.isRecovering(GROUP, at(9))).isFalse();
    }
}
