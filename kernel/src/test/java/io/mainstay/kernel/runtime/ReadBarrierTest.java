package io.mainstay.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.ReadBarrier.Freshness;
import io.mainstay.kernel.runtime.ReadBarrier.WithoutQuorum;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

class ReadBarrierTest {

    private record Read(Runnable ready, Consumer<ProposalOutcome> failed) {}

    private final SimClock clock = new SimClock(0);
    private final Deque<Read> reads = new ArrayDeque<>();
    private final List<Freshness> results = new ArrayList<>();
    private boolean isOutdated;
    private boolean hasReplica = true;

    @SuppressWarnings("unchecked")
    private final RaftGroup group =
            (RaftGroup)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {RaftGroup.class},
                            (_, method, arguments) ->
                                    switch (method.getName()) {
                                        case "isOutdated" -> isOutdated;
                                        case "awaitReadable" ->
                                                reads.add(
                                                        new Read(
                                                                (Runnable) arguments[0],
                                                                (Consumer<ProposalOutcome>)
                                                                        arguments[1]));
                                        default ->
                                                throw new UnsupportedOperationException(
                                                        method.getName());
                                    });

    private ReadBarrier barrier(WithoutQuorum policy) {
        return new ReadBarrier(policy, () -> hasReplica ? group : null, clock);
    }

    private void confirm() {
        reads.remove().ready.run();
    }

    private void loseQuorum() {
        reads.remove().failed.accept(new ProposalOutcome.Unknown("no leader"));
    }

    private void advance(ReadBarrier barrier, long ms) {
        clock.advance(Duration.ofMillis(ms));
        barrier.tick();
    }

    @ParameterizedTest
    @EnumSource
    void aReadNeverUsesAReadIndexThatWasRequestedBeforeIt(WithoutQuorum policy) {
        ReadBarrier barrier = barrier(policy);
        for (int i = 0; i < 3; i++) {
            barrier.await(results::add);
        }
        assertThat(reads).hasSize(1);
        confirm();
        assertThat(results).containsExactly(Freshness.CURRENT);
        confirm();
        assertThat(results).hasSize(3).containsOnly(Freshness.CURRENT);
        assertThat(reads).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaThatStopsApplyingTimesOut(WithoutQuorum policy) {
        ReadBarrier barrier = barrier(policy);
        barrier.await(results::add);
        advance(barrier, policy.timeout().toMillis() - 1);
        assertThat(results).isEmpty();
        advance(barrier, 1);
        assertThat(results).containsExactly(Freshness.UNAVAILABLE);

        // The abandoned attempt neither delays nor confirms a later read.
        barrier.await(results::add);
        confirm();
        assertThat(results).hasSize(1);
        confirm();
        assertThat(results).containsExactly(Freshness.UNAVAILABLE, Freshness.CURRENT);
    }

    @Test
    void staleViewsAreServedOnlyIfTheyWereCurrentAndNoPeerIsAhead() {
        ReadBarrier barrier = barrier(WithoutQuorum.SERVE_STALE);
        for (Runnable outcome :
                List.<Runnable>of(this::loseQuorum, this::confirm, this::loseQuorum)) {
            barrier.await(results::add);
            outcome.run();
        }
        isOutdated = true;
        barrier.await(results::add);
        loseQuorum();
        assertThat(results)
                .containsExactly(
                        Freshness.UNAVAILABLE,
                        Freshness.CURRENT,
                        Freshness.STALE,
                        Freshness.UNAVAILABLE);
    }

    @Test
    void aReadBehindAFailingAttemptStillFailsAfterTwoSeconds() {
        ReadBarrier barrier = barrier(WithoutQuorum.FAIL);
        barrier.await(_ -> {});
        advance(barrier, 100);
        barrier.await(results::add);
        advance(barrier, 1_900);
        loseQuorum();
        assertThat(results).isEmpty();
        advance(barrier, 100);
        assertThat(results).containsExactly(Freshness.UNAVAILABLE);
    }

    @Test
    void aSlowReplicaIsCurrentAgainAfterAnElection() {
        ReadBarrier barrier = barrier(WithoutQuorum.FAIL);
        barrier.await(_ -> {});
        loseQuorum();
        advance(barrier, 100);
        barrier.await(results::add);
        advance(barrier, 3_000);
        confirm();
        assertThat(results).containsExactly(Freshness.CURRENT);
    }

    @Test
    void retryWaitsForAReplicaAndOutlastsAnElection() {
        ReadBarrier barrier = barrier(WithoutQuorum.RETRY);
        hasReplica = false;
        barrier.await(results::add);
        assertThat(barrier.hasWaiters()).isTrue();
        hasReplica = true;
        advance(barrier, 1_000);
        loseQuorum();
        advance(barrier, 5_000);
        confirm();
        assertThat(results).containsExactly(Freshness.CURRENT);
    }

    @Test
    void aConfirmationDatesFromItsRequest() {
        ReadBarrier barrier = barrier(WithoutQuorum.FAIL);
        barrier.await(results::add);
        advance(barrier, 500);
        confirm();
        assertThat(barrier.isConfirmedWithin(Duration.ofMillis(501))).isTrue();
        assertThat(barrier.isConfirmedWithin(Duration.ofMillis(500))).isFalse();
    }

    @Test
    void anExceptionOfOneReaderDoesNotReachTheOthers() {
        ReadBarrier barrier = barrier(WithoutQuorum.FAIL);
        barrier.await(_ -> {});
        barrier.await(
                _ -> {
                    throw new IllegalStateException("planted");
                });
        barrier.await(results::add);
        confirm();
        confirm();
        assertThat(results).containsExactly(Freshness.CURRENT);
    }
}
