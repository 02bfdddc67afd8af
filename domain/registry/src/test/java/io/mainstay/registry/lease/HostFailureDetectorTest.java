package io.mainstay.registry.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;

/// Tests the rule with plain counts and times. [EvictionDeciderTest] has the full scenarios.
class HostFailureDetectorTest {

    private static final long MISSED = 1_000;

    private static HostLiveness unresponsive(int host) {
        return new HostLiveness("dark" + host, 12, MISSED, true, MISSED - 100);
    }

    private static HostLiveness responsive(int host, long at) {
        return new HostLiveness("heard" + host, 0, Long.MIN_VALUE, at < MISSED, at);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 0", "1, 2, 1", "1, 30, 1", "2, 5, 0", "2, 12, 2", "3, 12, 0", "5, 5, 0"})
    void fewHostsAreDeadIfTwoOthersSentHeartbeatsSince(
            int unresponsiveHosts, int responsiveHosts, int dead) {
        List<HostLiveness> hosts = new ArrayList<>();
        for (int i = 0; i < unresponsiveHosts; i++) {
            hosts.add(unresponsive(i));
        }
        for (int i = 0; i < responsiveHosts; i++) {
            hosts.add(responsive(i, MISSED + 1 + i));
        }
        assertThat(HostFailureDetector.findDeadHosts(hosts, 0.15)).hasSize(dead);
    }

    /// Their heartbeats may have arrived just before the network failed.
    @Test
    void hostWithOnlyEarlierHeartbeatsIsNoWitness() {
        assertThat(
                        HostFailureDetector.findDeadHosts(
                                List.of(
                                        unresponsive(0),
                                        responsive(0, MISSED - 1),
                                        responsive(1, MISSED + 1)),
                                0.15))
                .isEmpty();
    }

    /// Several processes die together on a host where others keep running.
    @Test
    void partialFailureOfOneHostIsDetected() {
        HostLiveness part = new HostLiveness("part", 5, MISSED, true, MISSED + 500);
        List<HostLiveness> others =
                List.of(part, responsive(0, MISSED + 1), responsive(1, MISSED + 1));
        assertThat(HostFailureDetector.findDeadHosts(others, 0.15)).containsExactly("part");
    }

    /// A process with a long lease crashed earlier, alone on its host. Whether that lease has
    /// expired says nothing about the host that fails now.
    @ParameterizedTest
    @CsvSource({"0, dark0", "1, dark0 crashed"})
    void hostLostEarlierIsNotSuspect(int missing, String dead) {
        HostLiveness crashed =
                new HostLiveness("crashed", missing, MISSED - 200, true, MISSED - 300);
        List<HostLiveness> hosts =
                List.of(
                        crashed,
                        unresponsive(0),
                        responsive(0, MISSED + 1),
                        responsive(1, MISSED + 1));
        assertThat(HostFailureDetector.findDeadHosts(hosts, 0.15))
                .containsExactlyInAnyOrder(dead.split(" "));
    }

    /// Both hosts may have lost connectivity at the same moment, whichever lease expires first.
    @Test
    void hostThatStoppedAtSameTimeIsSuspect() {
        HostLiveness slow = new HostLiveness("slow", 0, MISSED + 900, true, MISSED - 500);
        List<HostLiveness> hosts =
                List.of(
                        slow,
                        unresponsive(0),
                        responsive(0, MISSED + 1),
                        responsive(1, MISSED + 1));
        assertThat(HostFailureDetector.findDeadHosts(hosts, 0.15)).isEmpty();
    }
}
