package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Tests a node that starts while its cluster is electing a leader.
class StartupChangeRetrierTest {

    private static final Rejected<TopologyUpdate> NO_LEADER =
            new Rejected<>(MessagingError.UNAVAILABLE, "no leader");

    private final SimClock clock = new SimClock(0);
    private final ArrayDeque<Result<TopologyUpdate>> outcomes = new ArrayDeque<>();

    private CompletableFuture<Result<TopologyUpdate>> next() {
        return CompletableFuture.completedFuture(outcomes.remove());
    }

    @Test
    void failedChangeIsRetried() throws Exception {
        outcomes.addAll(
                List.of(
                        new Result.Unknown<>("silent"),
                        NO_LEADER,
                        new Result.Applied<>(new TopologyUpdate(null, true))));
        StartupChangeRetrier.applyWithRetry(this::next, Duration.ofMinutes(1), () -> false, clock);
        assertThat(outcomes).isEmpty();
    }

    @Test
    void retriesContinueWhilePeersAreUnreachable() throws Exception {
        outcomes.addAll(
                List.of(
                        NO_LEADER,
                        NO_LEADER,
                        new Result.Applied<>(new TopologyUpdate(null, true))));
        StartupChangeRetrier.applyWithRetry(this::next, Duration.ZERO, () -> true, clock);
        assertThat(outcomes).isEmpty();
    }

    @Test
    void retriesStopOnTimeoutOrPermanentRejection() {
        outcomes.addAll(List.of(NO_LEADER, new Result.Applied<>(new TopologyUpdate(null, true))));
        assertThatThrownBy(
                        () ->
                                StartupChangeRetrier.applyWithRetry(
                                        this::next, Duration.ZERO, () -> false, clock))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no leader");
        outcomes.clear();
        outcomes.add(new Rejected<>(MessagingError.ACCESS_REFUSED, "never"));
        assertThatThrownBy(
                        () ->
                                StartupChangeRetrier.applyWithRetry(
                                        this::next, Duration.ofMinutes(1), () -> false, clock))
                .hasMessageContaining("never");
    }
}
