package io.mainstay.gateway.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.filter.RateLimit;
import io.mainstay.gateway.filter.SharedRateLimiter.Outcome;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.Clock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/// Runs three limiters in virtual time, with seeded delays, and compares them with a single one.
class ClusterRateLimiterTest {

    static final List<RateLimit> LIMITS =
            List.of(
                    new RateLimit.TokenBucket(50, 200, 1),
                    new RateLimit.LeakyBucket(50, 200),
                    new RateLimit.SlidingWindow(500, 10_000));

    private static final RateLimit FIVE_AN_HOUR = new RateLimit.SlidingWindow(5, 3_600_000);
    private static final RateLimit FIVE_THEN_ONE_A_MINUTE = new RateLimit.TokenBucket(1, 330, 60);

    static final List<RateLimit> LASTING_LIMITS = List.of(FIVE_AN_HOUR, FIVE_THEN_ONE_A_MINUTE);

    private record Event(long atMs, Runnable action) {}

    private final Random random = new Random(7);
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMs));
    private final Map<Integer, RpcTransport.Handler> handlers = new HashMap<>();
    private long nowMs;
    private int leader = 1;
    private int unreachable;
    private int calls;
    private int level = FormatLevel.NEWEST;
    private final List<ClusterRateLimiter> nodes =
            new ArrayList<>(Stream.of(1, 2, 3).map(this::start).toList());

    private Clock clock(long offsetMs) {
        return new Clock() {
            @Override
            public long wallMs() {
                return nowMs;
            }

            @Override
            public long nanoTime() {
                return (nowMs + offsetMs) * 1_000_000;
            }
        };
    }

    private ClusterRateLimiter start(int node) {
        FeatureGate features = () -> level;
        return new ClusterRateLimiter(
                new PeerRpc(new Link(node)), () -> leader, features, clock(node * 86_400_000L));
    }

    private final class Link implements RpcTransport {
        private final int self;

        Link(int self) {
            this.self = self;
        }

        @Override
        public int self() {
            return self;
        }

        @Override
        public Set<Integer> others() {
            return Set.of(self % 3 + 1, (self + 1) % 3 + 1);
        }

        @Override
        public CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout) {
            calls++;
            CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
            if (node == unreachable) {
                after(timeout.toMillis(), () -> response.completeExceptionally(new IOException()));
                return response;
            }
            after(
                    random.nextInt(20),
                    () -> {
                        var served = handlers.get(node).onRequest(self, request);
                        after(random.nextInt(20), () -> served.thenAccept(response::complete));
                    });
            return response;
        }

        @Override
        public void serve(Handler handler) {
            handlers.put(self, handler);
        }
    }

    private void after(long ms, Runnable action) {
        events.add(new Event(nowMs + ms, action));
    }

    private void run() {
        for (Event next; (next = events.poll()) != null; ) {
            nowMs = next.atMs;
            next.action.run();
        }
    }

    private Outcome take(int node, RateLimit limit) {
        CompletableFuture<Outcome> outcome = nodes.get(node - 1).take("ann", limit);
        run();
        return outcome.resultNow();
    }

    private long allowedOf(int requests, int node, RateLimit limit) {
        return Stream.generate(() -> take(node, limit))
                .limit(requests)
                .filter(outcome -> outcome.decision().allowed())
                .count();
    }

    @ParameterizedTest
    @FieldSource("LIMITS")
    void threeNodesAdmitAsMuchAsOne(RateLimit limit) {
        LocalRateLimiter single = new LocalRateLimiter(clock(0));
        List<Boolean> expected = new ArrayList<>();
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            after(
                    random.nextInt(60_000),
                    () -> {
                        expected.add(single.take("ann", limit).allowed());
                        outcomes.add(nodes.get(random.nextInt(3)).take("ann", limit));
                    });
        }
        run();

        long exact = expected.stream().filter(allowed -> allowed).count();
        assertThat(outcomes.stream().filter(each -> each.resultNow().decision().allowed()).count())
                .isBetween(exact - 5, exact + 5);
        assertThat(calls).as("calls, which requests share").isLessThan(outcomes.size() / 2);
    }

    @Test
    void newLeaderTakesOverTheCounts() {
        for (RateLimit limit : List.of(FIVE_AN_HOUR, FIVE_THEN_ONE_A_MINUTE)) {
            leader = 1;
            assertThat(allowedOf(2, 1, limit) + allowedOf(1, 2, limit)).isEqualTo(3);
            leader = 3;
            assertThat(allowedOf(1, 2, limit) + allowedOf(9, 3, limit)).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @FieldSource("LASTING_LIMITS")
    void usedUpLimitOutlivesARestartOfEachNodeInTurn(RateLimit limit) {
        assertThat(allowedOf(9, 1, limit)).isEqualTo(5);
        for (int node = 1; node <= 3; node++) {
            for (int tick = 0; tick < 2; tick++) {
                nodes.forEach(ClusterRateLimiter::tick);
                run();
            }
            leader = node % 3 + 1;
            nodes.set(node - 1, start(node));
        }
        assertThat(allowedOf(9, 1, limit) + allowedOf(9, 2, limit) + allowedOf(9, 3, limit))
                .isZero();
    }

    @Test
    void nodeWithoutALeaderGoesOnFromTheLastCount() {
        assertThat(allowedOf(2, 1, FIVE_AN_HOUR) + allowedOf(1, 2, FIVE_AN_HOUR)).isEqualTo(3);
        unreachable = 1;
        assertThat(take(2, FIVE_AN_HOUR).isFallback()).isTrue();
        leader = -1;
        assertThat(allowedOf(9, 2, FIVE_AN_HOUR)).isEqualTo(1);
    }

    @Test
    void leaderOfThePreviousReleaseIsNotAnOutage() {
        level = FormatLevel.V0_4;
        unreachable = 1;
        assertThat(take(2, FIVE_AN_HOUR).isFallback()).isFalse();
    }
}
