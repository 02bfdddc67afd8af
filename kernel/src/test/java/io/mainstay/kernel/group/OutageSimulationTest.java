package io.mainstay.kernel.group;

import static io.mainstay.common.NodeOutage.MISSING_LINK;
import static io.mainstay.common.NodeOutage.NONE;
import static io.mainstay.common.NodeOutage.NO_MAJORITY;
import static io.mainstay.common.NodeOutage.REPLICA_FAULT;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.NodeOutage;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.cluster.ImpairmentFailover;
import io.mainstay.kernel.cluster.OutageDetector;
import io.mainstay.kernel.cluster.VitalsMonitor;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.platform.sim.TestScale;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/// Runs the production [VitalsMonitor], [OutageDetector] and [ImpairmentFailover] on simulated nodes
/// whose links stay broken.
@ResourceLock(value = QuietLog.LOG, mode = ResourceAccessMode.READ)
class OutageSimulationTest {
    private static final int GROUPS = 1 + KernelSimulation.DATA_GROUPS;

    /// The time within which the nodes and leaders must have settled.
    private static final int SETTLE_MS = 10_000;

    private record Link(int from, int to) {}

    private final QuietLog quiet = new QuietLog();
    private final List<Monitored> nodes = new ArrayList<>();

    /// The directions in which no connection can be opened.
    private final Set<Link> blocked = new HashSet<>();

    private KernelSimulation simulation;
    private List<SimClients> clients;

    @AfterEach
    void restoreLog() {
        quiet.close();
    }

    @Test
    void bothEndsOfACutLinkYieldToTheNodeThatReachesAll() throws IOException {
        start(1, 3);
        for (int third = 1; third <= 3; third++) {
            cut(1 + third % 3, 1 + (third + 1) % 3);
            run(SETTLE_MS);
            List<NodeOutage> expected = new ArrayList<>(List.of(MISSING_LINK, MISSING_LINK));
            expected.add(third - 1, NONE);
            assertThat(outages()).isEqualTo(expected);
            assertThat(leaders()).containsOnly(third);
            assertServed();
            heal();
        }
    }

    @Test
    void shortCutIsNoOutage() throws IOException {
        start(1, 3);
        cut(1, 2);
        for (int i = 0; i < 20; i++) {
            run(200);
            assertThat(outages()).containsOnly(NONE);
        }
    }

    @Test
    void onlyANodeThatHearsOfAnotherKnowsThatItServes() throws IOException {
        start(1, 3);
        for (boolean isInbound : List.of(true, false)) {
            for (int other : List.of(2, 3)) {
                blocked.add(isInbound ? new Link(other, 1) : new Link(1, other));
            }
            run(SETTLE_MS);
            assertThat(outages()).containsExactly(NO_MAJORITY, NONE, NONE);
            assertThat(nodes.getFirst().outages.doesAnotherServe()).isTrue();
            assertThat(leaders()).as("although raft's frames pass").doesNotContain(1);
            heal();
        }
        cut(1, 2);
        cut(1, 3);
        run(SETTLE_MS);
        assertThat(outages()).containsExactly(NO_MAJORITY, NONE, NONE);
        assertThat(nodes.getFirst().outages.doesAnotherServe()).isFalse();
    }

    @Test
    void nodeWhosePeersRefuseConnectionsDisconnectsItsClientsOnce() throws IOException {
        start(1, 3);
        simulation.setAbsent(2, true);
        simulation.setAbsent(3, true);
        run(10_000);
        assertThat(outages().getFirst()).isEqualTo(NO_MAJORITY);

        run(10_000);
        for (int second = 0; second < 60; second++) {
            assertThat(outages().getFirst()).isEqualTo(NONE);
            run(1_000);
        }
    }

    @Test
    void localFaultIsAnOutageUnlessAllNodesHaveIt() throws IOException {
        start(1, 3);
        nodes.getFirst().hasReplicaFault = true;
        run(SETTLE_MS);
        assertThat(outages()).containsExactly(REPLICA_FAULT, NONE, NONE);
        nodes.forEach(node -> node.hasReplicaFault = true);
        run(SETTLE_MS);
        assertThat(outages()).containsOnly(NONE);
    }

    @Test
    void nodeWithoutAMajorityTakesNoOtherWithIt() throws IOException {
        start(1, 5);
        List.of(3, 4, 5).forEach(other -> cut(1, other));
        run(SETTLE_MS);
        assertThat(outages()).containsExactly(NO_MAJORITY, NONE, NONE, NONE, NONE);
        assertServed();
    }

    @Test
    void nodesThatKeepTheirClientsServeThem() throws IOException {
        for (int seed = 1; seed <= TestScale.of(1, 10, 100); seed++) {
            start(seed, 5);
            SplittableRandom random = new SplittableRandom(seed);
            for (int round = 0; round < 3; round++) {
                int intact = random.nextInt(5);
                for (int cuts = 1 + random.nextInt(4); cuts > 0; cuts--) {
                    int one = random.nextInt(4);
                    int other = (one + 1 + random.nextInt(3)) % 4;
                    cut(1 + (intact + 1 + one) % 5, 1 + (intact + 1 + other) % 5);
                }
                run(SETTLE_MS);
                assertThat(outages().get(intact)).as("seed %d: %s", seed, blocked).isEqualTo(NONE);
                assertServed();
                heal();
            }
        }
    }

    private void start(int seed, int size) throws IOException {
        simulation =
                new KernelSimulation(
                        seed,
                        size,
                        GROUPS,
                        FaultMix.onlyNewLeaders(0, 0),
                        new LedgerWorkload(),
                        PlantedBug.NONE);
        clients =
                IntStream.range(0, GROUPS)
                        .mapToObj(id -> new SimClients(simulation, new SplittableRandom(seed), id))
                        .toList();
        nodes.clear();
        for (int id = 1; id <= size; id++) {
            simulation.node(id).start();
            nodes.add(new Monitored(simulation.node(id)));
        }
        run(3_000);
    }

    private void run(int ms) {
        long end = simulation.scheduler.now() + ms * SimScheduler.MS;
        while (simulation.scheduler.step(end)) {
            // Each event checks the invariants that it affects.
        }
    }

    private void cut(int one, int other) {
        blocked.addAll(List.of(new Link(one, other), new Link(other, one)));
        simulation.network.cut(one, other);
    }

    private void heal() {
        blocked.clear();
        simulation.network.heal();
        run(3_000);
        assertThat(outages()).containsOnly(NONE);
    }

    private List<NodeOutage> outages() {
        return nodes.stream().map(each -> each.outages.outageOf(each.node.id)).toList();
    }

    private List<Integer> leaders() {
        return nodes.stream()
                .map(each -> each.node)
                .filter(
                        node ->
                                IntStream.range(0, GROUPS)
                                        .anyMatch(id -> node.group(id).isActiveLeader()))
                .map(node -> node.id)
                .toList();
    }

    /// Requires that the nodes without an outage are linked, and apply a write to every group.
    private void assertServed() {
        List<Integer> serving =
                IntStream.rangeClosed(1, nodes.size())
                        .filter(id -> outages().get(id - 1) == NONE)
                        .boxed()
                        .toList();
        assertThat(blocked).noneMatch(link -> serving.containsAll(List.of(link.from, link.to)));
        List<String> pending = new ArrayList<>();
        for (int id : serving) {
            for (int group = 0; group < GROUPS; group++) {
                String write = "group %d at node %d".formatted(group, id);
                pending.add(write);
                clients.get(group)
                        .propose(
                                simulation.node(id),
                                Durability.QUORUM_FSYNC,
                                true,
                                1,
                                () -> pending.remove(write));
                simulation.node(id).afterStep();
            }
        }
        run(1_000);
        assertThat(pending).as("seed %d: %s", simulation.seed, blocked).isEmpty();
    }

    /// One node with its monitors, and its view of the others.
    private final class Monitored implements PeerCalls, ImpairmentFailover.Nodes {
        final SimNode node;
        final OutageDetector outages;
        boolean hasReplicaFault;

        private final Map<CallKind, Handler> handlers = new EnumMap<>(CallKind.class);
        private final VitalsMonitor vitals;
        private final ImpairmentFailover failover;

        Monitored(SimNode node) {
            this.node = node;
            List<Integer> all = IntStream.rangeClosed(1, simulation.nodes).boxed().toList();
            List<Integer> peers = all.stream().filter(id -> id != node.id).toList();
            outages =
                    new OutageDetector(
                            new OutageDetector.Topology(
                                    () -> node.id, () -> peers, () -> all, this::silentMs),
                            this,
                            node.clock);
            vitals =
                    new VitalsMonitor(
                            node.groups,
                            this,
                            () -> peers,
                            new VitalsMonitor.Resources(
                                    () -> false,
                                    () -> false,
                                    () -> hasReplicaFault,
                                    node::journalStats),
                            outages,
                            node.clock);
            failover = new ImpairmentFailover(node.groups, this, vitals, node.clock);
            vitals.onStarted();
            node.schedule(node.id * 30 * SimScheduler.MS, this::tick);
        }

        private void tick() {
            vitals.tick();
            failover.tick();
            node.schedule(VitalsMonitor.TICK.toNanos(), this::tick);
        }

        private long silentMs(int other) {
            if (!simulation.node(other).up) {
                return Long.MAX_VALUE;
            }
            return blocked.contains(new Link(node.id, other)) ? 1 : 0;
        }

        @Override
        public boolean isReachable(int other) {
            return silentMs(other) == 0;
        }

        @Override
        public ClusterMembers members() {
            TreeMap<Integer, ClusterMember> members = new TreeMap<>();
            for (int id = 1; id <= simulation.nodes; id++) {
                members.put(
                        id, new ClusterMember(id, "", "d" + id, "", new TreeMap<>(), "", "", 1));
            }
            return new ClusterMembers(
                    members, new TreeMap<>(), new TreeMap<>(), members.size(), null, null);
        }

        @Override
        public String displayName(int other) {
            return "node " + other;
        }

        @Override
        public CompletionStage<ByteBuffer> call(
                int other, CallKind kind, ByteBuffer request, Duration timeout) {
            CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
            node.schedule(
                    SimScheduler.MS,
                    () -> {
                        Handler handler = nodes.get(other - 1).handlers.get(kind);
                        if (handler == null || !isReachable(other)) {
                            response.completeExceptionally(new IOException("unreachable"));
                        } else {
                            handler.onCall(node.id, request).thenAccept(response::complete);
                        }
                    });
            return response;
        }

        @Override
        public void serve(CallKind kind, Handler handler) {
            handlers.put(kind, handler);
        }
    }
}
