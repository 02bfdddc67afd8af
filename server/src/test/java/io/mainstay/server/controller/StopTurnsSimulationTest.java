package io.mainstay.server.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.status.MayStopJson;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.RaftGroupReport;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/// Three nodes keep asking to stop, while their messages arrive in a seeded order or not at all.
class StopTurnsSimulationTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private final Random random = new Random(1);
    private final SimClock clock = new SimClock(0);
    private final List<Runnable> events = new ArrayList<>();

    /// The handlers of the nodes that are running.
    private final Map<Integer, RpcTransport.Handler> handlers = new TreeMap<>();

    /// The nodes that have got a turn and do not serve clients again yet.
    private final Set<Integer> leaving = new HashSet<>();

    /// The nodes that have started again, and do not serve clients yet.
    private final Set<Integer> starting = new HashSet<>();

    private final Map<Integer, Integer> turns = new TreeMap<>();

    @Test
    void nodesStopOneAtATimeAndAllGetTurns() {
        NODES.stream()
                .map(node -> Map.entry(node, start(node)))
                .toList()
                .forEach(node -> ask(node.getKey(), node.getValue()));

        for (int step = 0; step < 100_000; step++) {
            runEvent();
            assertThat(leaving).hasSizeLessThan(2);
        }

        assertThat(turns)
                .containsOnlyKeys(NODES)
                .allSatisfy((_, count) -> assertThat(count).isGreaterThan(20));
    }

    @Test
    void nodeThatHasNotBeenReadyDelaysTheOthers() {
        starting.add(3);
        List<StopTurns> nodes = NODES.stream().map(this::start).toList();
        assertThat(getsTurn(nodes.get(0))).isFalse();

        starting.remove(3);
        nodes.get(2).tick();
        starting.add(3);
        nodes.get(2).tick();

        assertThat(getsTurn(nodes.get(0))).isTrue();
    }

    @Test
    void isolatedNodeStopsOnceItServesNoClients() {
        StopTurns isolated = start(1);
        assertThat(getsTurn(isolated)).isFalse();

        starting.add(1);

        assertThat(getsTurn(isolated)).isTrue();
    }

    @Test
    void mayStopNamesTheNodeThatHasTheTurn() {
        List<StopTurns> nodes = NODES.stream().map(this::start).toList();
        assertThat(mayStop(nodes.get(2), 1).mayStop()).isTrue();
        assertThat(getsTurn(nodes.get(1))).isTrue();
        assertThat(getsTurn(nodes.get(0))).isFalse();

        assertThat(mayStop(nodes.get(2), 2).mayStop()).isTrue();
        assertThat(mayStop(nodes.get(2), 1).sentence()).startsWith("No: b ");
    }

    @Test
    void mayStopWaitsForANodeThatIsStarting() {
        starting.add(1);
        List<StopTurns> nodes = NODES.stream().map(this::start).toList();

        assertThat(mayStop(nodes.get(2), 2).sentence()).startsWith("No: a ");
        assertThat(mayStop(nodes.get(2), 1).mayStop()).isTrue();
    }

    /// Repeats the check until no message is lost.
    private MayStopJson mayStop(StopTurns asked, int node) {
        ClusterStatusSnapshot now = await(status());
        while (true) {
            Map<Integer, StopTurns.Phase> phases = await(asked.phases(now));
            if (phases.keySet().stream()
                    .allMatch(
                            id ->
                                    phases.get(id) != StopTurns.Phase.STARTING
                                            || starting.contains(id))) {
                return ClusterAdminService.mayStop(now, node, phases);
            }
        }
    }

    @Test
    void waitWithoutATurnEndsAtTheTimeoutOrWhenTheNodeFails() {
        new StopTurnWaiter(start(1), Duration.ofMillis(1), clock).await(new CompletableFuture<>());
        new StopTurnWaiter(start(2), Duration.ofHours(1), clock)
                .await(CompletableFuture.completedFuture(null));
    }

    private <T> T await(CompletableFuture<T> result) {
        while (!result.isDone()) {
            runEvent();
        }
        return result.join();
    }

    private boolean getsTurn(StopTurns node) {
        for (int attempt = 0; attempt < 20; attempt++) {
            if (await(node.tryTake())) {
                return true;
            }
        }
        return false;
    }

    private void runEvent() {
        events.remove(random.nextInt(events.size())).run();
    }

    private StopTurns start(int node) {
        StopTurns own =
                new StopTurns(
                        new PeerRpc(new Link(node)),
                        this::status,
                        FeatureGate.at(FormatLevel.NEWEST),
                        () -> !starting.contains(node));
        own.tick();
        return own;
    }

    private void ask(int node, StopTurns own) {
        var _ =
                own.tryTake()
                        .thenAccept(
                                isTurn -> {
                                    if (isTurn) {
                                        leaving.add(node);
                                        turns.merge(node, 1, Integer::sum);
                                    }
                                    events.add(isTurn ? () -> restart(node) : () -> ask(node, own));
                                });
    }

    private void restart(int node) {
        handlers.remove(node);
        events.add(
                () -> {
                    starting.add(node);
                    StopTurns own = start(node);
                    events.add(() -> becomeReady(node, own));
                });
    }

    /// Takes many events, so that the others ask meanwhile.
    private void becomeReady(int node, StopTurns own) {
        if (random.nextInt(20) > 0) {
            events.add(() -> becomeReady(node, own));
            return;
        }
        starting.remove(node);
        leaving.remove(node);
        own.tick();
        ask(node, own);
    }

    private CompletableFuture<ClusterStatusSnapshot> status() {
        Map<Integer, List<RaftGroupReport>> reports = new TreeMap<>();
        for (int node : handlers.keySet()) {
            int leader = handlers.keySet().iterator().next();
            reports.put(node, List.of(new RaftGroupReport(0, "meta", 1, leader, NODES, 9, 10)));
        }
        return CompletableFuture.supplyAsync(
                () ->
                        new ClusterStatusSnapshot(
                                Map.of(1, "a", 2, "b", 3, "c"),
                                reports,
                                Map.of(),
                                Map.of(),
                                Map.of()),
                events::add);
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
            Set<Integer> others = new TreeSet<>(NODES);
            others.remove(self);
            return others;
        }

        @Override
        public CompletionStage<ByteBuffer> call(int to, ByteBuffer request, Duration timeout) {
            return CompletableFuture.completedFuture(request)
                    .thenComposeAsync(
                            sent ->
                                    handlers.get(to) instanceof Handler handler
                                                    && random.nextInt(10) > 0
                                            ? handler.onRequest(self, sent)
                                            : CompletableFuture.failedFuture(
                                                    new TimeoutException()),
                            events::add)
                    .whenCompleteAsync((_, _) -> {}, events::add);
        }

        @Override
        public void serve(Handler handler) {
            handlers.put(self, handler);
        }
    }
}
