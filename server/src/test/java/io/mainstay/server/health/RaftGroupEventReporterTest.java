package io.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.RaftGroup.Role;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class RaftGroupEventReporterTest {

    private final List<String> reported = new ArrayList<>();
    private final RaftGroupEventReporter events = new RaftGroupEventReporter(reported::add);

    private void tick(int second, Map<String, Role> roles) {
        events.tick(Duration.ofSeconds(second).toNanos(), roles);
    }

    @Test
    void firstElectionOfANewGroupIsNotReported() {
        tick(0, Map.of("meta", Role.LEADER));
        tick(60, Map.of("meta", Role.LEADER, "keyspace", Role.STARTING));
        tick(61, Map.of("meta", Role.LEADER, "keyspace", Role.CANDIDATE));
        assertThat(events.downCount()).isZero();
        tick(62, Map.of("meta", Role.LEADER, "keyspace", Role.LEADER));

        assertThat(reported).isEmpty();
    }

    @Test
    void groupThatIsDownFromTheStartIsReportedOnceAfterTheGracePeriod() {
        tick(0, Map.of("meta", Role.STARTING));
        tick(9, Map.of("meta", Role.CANDIDATE));
        assertThat(reported).isEmpty();

        tick(10, Map.of("meta", Role.CANDIDATE));
        assertThat(events.downCount()).isOne();
        tick(11, Map.of("meta", Role.CANDIDATE));
        tick(12, Map.of("meta", Role.FOLLOWER));

        assertThat(events.downCount()).isZero();
        assertThat(reported)
                .containsExactly(
                        "Raft group meta is out of service: CANDIDATE",
                        "Raft group meta is back in service");
    }

    @Test
    void fencedGroupIsReportedAtOnceAndStaysDownUntilItHasALeader() {
        tick(0, Map.of("keyspace", Role.FENCED));
        tick(1, Map.of("keyspace", Role.STARTING));

        assertThat(events.downCount()).isOne();
        assertThat(reported).containsExactly("Raft group keyspace is out of service: FENCED");
    }

    @Test
    void lossOfTheFirstLeaderIsReportedAtOnce() {
        tick(0, Map.of("keyspace", Role.STARTING));
        tick(1, Map.of("keyspace", Role.FOLLOWER));
        tick(2, Map.of("keyspace", Role.CANDIDATE));

        assertThat(reported).containsExactly("Raft group keyspace is out of service: CANDIDATE");
    }

    @Test
    void groupThatIsHostedAgainGetsANewGracePeriod() {
        tick(0, Map.of("keyspace", Role.FOLLOWER));
        tick(1, Map.of("keyspace", Role.FENCED));
        tick(2, Map.of());
        assertThat(events.downCount()).isZero();
        reported.clear();

        tick(60, Map.of("keyspace", Role.STARTING));
        tick(61, Map.of("keyspace", Role.FOLLOWER));

        assertThat(reported).isEmpty();
    }
}
