package io.mainstay.registry.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.rpc.InProcessNodes;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/// Runs the balancers of a cluster in virtual time. A redirected client arrives one round later.
class ClientBalancerTest {
    private final SimClock clock = new SimClock(0);
    private final Random random = new Random(1);
    private final List<ClientBalancer> balancers = new ArrayList<>();
    private final List<Integer> arrivals = new ArrayList<>();
    private final Set<Integer> unfit = new HashSet<>();
    private InProcessNodes link;
    private int[] clients;
    private int coordinator = 1;
    private int drained = -1;

    private void start(int size) {
        link = new InProcessNodes(clock, size);
        clients = new int[size];
        for (int i = 0; i < size; i++) {
            int node = i;
            balancers.add(
                    new ClientBalancer(
                            clock,
                            new PeerRpc(link.link(node + 1)),
                            () -> coordinator,
                            () -> node == drained,
                            count ->
                                    unfit.contains(node)
                                            ? Optional.empty()
                                            : Optional.of(new ClientLoad(node, "", count))));
        }
    }

    /// Returns the number of moves.
    private int run(int rounds) {
        int moved = 0;
        for (int round = 0; round < rounds; round++) {
            List<Integer> arriving = List.copyOf(arrivals);
            arrivals.clear();
            clock.advance(ClientBalancer.INTERVAL);
            for (int i = 0; i < clients.length; i++) {
                int node = i;
                balancers.get(node).report(clients[node], (_, moves) -> redirect(node, moves));
            }
            link.deliver();
            link.deliver();
            arriving.forEach(node -> clients[node]++);
            moved += arriving.size();
        }
        return moved;
    }

    private void redirect(int node, ClientMoves moves) {
        clients[node] -= moves.count();
        random.ints(moves.count(), 0, moves.targets().size())
                .forEach(index -> arrivals.add(moves.targets().get(index).node()));
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 60", "3, 6, 16000", "29, 30, 1000", "1, 30, 9000"})
    void newNodesGetTheirShareWithFewMovesAndThenNothingMoves(int before, int size, int each) {
        start(size);
        Arrays.fill(clients, 0, before, each);
        int mean = before * each / size;

        assertThat(run(120)).isLessThan((size - before) * mean * 5 / 4);

        var counts = Arrays.stream(clients).summaryStatistics();
        assertThat(counts.getMax() - counts.getMin()).isLessThanOrEqualTo(Math.max(4, mean / 10));
        coordinator = 2;
        assertThat(run(20)).isZero();
    }

    @Test
    void drainedNodeHandsOverAllClientsEvenToFullerNodes() {
        start(3);
        drained = 0;
        clients = new int[] {3, 500, 97};
        run(60);
        assertThat(clients[0]).isZero();
        assertThat(clients[1]).isBetween(285, 315);
    }

    @Test
    void clientThatWouldOverloadItsTargetStays() {
        ClientLoad source = new ClientLoad(1, "", 1_000);
        ClientLoad target = new ClientLoad(2, "", 200);
        ClientMoves moves = ClientMoves.plan(source, List.of(source, target));
        assertThat(moves.targetsFor(400, source)).containsExactly(target);
        assertThat(moves.targetsFor(401, source)).isEmpty();
    }

    @Test
    void anUnfitNodeGetsClientsOnlyAfterItReturns() {
        start(3);
        run(5);
        unfit.add(2);
        run(5);
        clients[0] = 300;

        run(60);
        assertThat(clients[2]).isZero();

        unfit.clear();
        run(60);
        assertThat(clients[2]).isBetween(90, 110);
    }
}
