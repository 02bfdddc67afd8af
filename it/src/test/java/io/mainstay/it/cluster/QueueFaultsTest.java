package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/// Repeatedly kills, stops and pauses a node that leads queues. Clients on other nodes must see
/// only pauses. A client that loses its node must continue on the next one.
@LongTest
@ExtendWith(ClusterPermit.class)
@Tag("amqp-faults")
class QueueFaultsTest {

    private static final int FAULTS = Integer.getInteger("faults", TestScale.ofLong(20, 400));
    private static final int QUEUES = 3;
    private static final int PER_SECOND = 300;
    private static final int MIN_CONFIRMED = 1_250 * FAULTS;

    /// A fault counts only if it causes a pause at least this long.
    private static final Duration MIN_EFFECTIVE_PAUSE = Duration.ofMillis(150);

    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir Path directory;

    private final Map<Fault, List<Long>> pauses = new EnumMap<>(Fault.class);
    private final List<CheckedQueue> queues = new ArrayList<>();

    private enum Fault {
        PAUSE(14),
        /// Long enough for the other nodes to elect a new leader.
        LONG_PAUSE(1),
        KILL(4),
        PLANNED_STOP(1);

        /// The weight out of twenty.
        private final int times;

        Fault(int times) {
            this.times = times;
        }
    }

    /// The next faults: a kill, so that the shortest run has a failover, then shuffled rounds.
    private final Deque<Fault> plan = new ArrayDeque<>(List.of(Fault.KILL));

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void clientsOnOtherNodesSeeOnlyPauses() throws Exception {
        long seed = Long.getLong("mainstay.seed", System.nanoTime());
        Random random = new Random(seed);
        RecoveringApplication application = null;
        PikaClient pika = null;
        NodeProcess pikaAvoids = null;
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory)) {
            List<NodeProcess> nodes = cluster.nodes();
            int[] ports = nodes.stream().mapToInt(NodeProcess::amqpPort).toArray();
            for (int i = 0; i < QUEUES; i++) {
                queues.add(
                        new CheckedQueue("q-" + i, ports[i % 3], ports[(i + 1) % 3], PER_SECOND));
            }
            assertCatchesUpOnDeclarations(nodes.getLast(), nodes.getFirst());
            application = new RecoveringApplication(nodes, "orders");
            await(100);
            for (int fault = 0; effective() < FAULTS || confirmed() < MIN_CONFIRMED; fault++) {
                // Different nodes lead the queues, so rotate through the queues.
                NodeProcess leader = cluster.queueLeader(queues.get(fault % QUEUES).name);
                int next = (nodes.indexOf(leader) + 1) % nodes.size();
                for (CheckedQueue queue : queues) {
                    queue.moveAwayFrom(leader.amqpPort(), ports[next]);
                }
                if (PikaClient.isInstalled() && leader != pikaAvoids) {
                    if (pika != null) {
                        pika.stopAndVerify();
                    }
                    pika = new PikaClient("pika-" + fault, ports[next], ports[(next + 1) % 3]);
                    pikaAvoids = leader;
                }
                inject(pick(random), leader, random);
                cluster.awaitHealth();
                assertThat(fault).as("faults without an effect").isLessThan(3 * FAULTS + 20);
            }
            for (CheckedQueue queue : queues) {
                queue.stopAndDrain();
                assertThat(queue.violations).as("%s, seed %d", queue.name, seed).isEmpty();
            }
            System.out.println(
                    "QueueFaultsTest, an application that recovers: "
                            + application.stopAndVerify());
            if (pika != null) {
                pika.stopAndVerify();
            }
        } finally {
            if (pika != null) {
                pika.close();
            }
            if (application != null) {
                application.close();
            }
            for (CheckedQueue queue : queues) {
                queue.close();
            }
        }
        if (FAULTS >= 20) {
            assertThat(pauses.keySet()).contains(Fault.KILL, Fault.PAUSE);
        }
        System.out.printf(
                "QueueFaultsTest: %d faults, %d messages confirmed, none lost, %d came again and"
                        + " were marked (seed %d); the longest silence of a queue in ms:%n",
                effective(),
                confirmed(),
                queues.stream().mapToLong(queue -> queue.redeliveries.get()).sum(),
                seed);
        pauses.forEach(
                (kind, all) -> {
                    List<Long> sorted = all.stream().sorted().toList();
                    System.out.printf(
                            "  %-12s %3d times, median %5d, most %5d%n",
                            kind, sorted.size(), sorted.get(sorted.size() / 2), sorted.getLast());
                });
    }

    /// Checks that a node that was paused while a queue was declared has that queue for its next
    /// client.
    private static void assertCatchesUpOnDeclarations(NodeProcess behind, NodeProcess other)
            throws Exception {
        try (Connection early = connect(behind);
                Connection declaring = connect(other);
                Channel asks = early.createChannel()) {
            behind.process().pause();
            try {
                declaring.createChannel().queueDeclare("missed", true, false, false, null);
            } finally {
                behind.process().resume();
            }
            asks.basicConsume("missed", new DefaultConsumer(asks));
            asks.queueDelete("missed");
        }
    }

    private static Connection connect(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    private int effective() {
        return pauses.values().stream().mapToInt(List::size).sum();
    }

    private long confirmed() {
        return queues.stream().mapToLong(queue -> queue.confirmed.get()).sum();
    }

    /// Waits until every queue makes progress or a violation is seen.
    private void await(long more) {
        long enough = confirmed() + more;
        Map<CheckedQueue, Long> before = new HashMap<>();
        queues.forEach(queue -> before.put(queue, queue.confirmed.get()));
        Conditions.await(
                "queues that go on",
                TIMEOUT,
                () ->
                        queues.stream().anyMatch(queue -> !queue.violations.isEmpty())
                                || confirmed() >= enough
                                        && queues.stream()
                                                .allMatch(
                                                        queue ->
                                                                queue.confirmed.get()
                                                                        > before.get(queue)));
        for (CheckedQueue queue : queues) {
            assertThat(queue.violations).as(queue.name).isEmpty();
        }
    }

    private Fault pick(Random random) {
        if (plan.isEmpty()) {
            plan.addAll(
                    FaultRounds.shuffled(List.of(Fault.values()), fault -> fault.times, random));
        }
        return plan.remove();
    }

    /// Injects the fault, and waits for the queues to make progress before the node returns.
    private void inject(Fault kind, NodeProcess node, Random random) throws InterruptedException {
        queues.forEach(CheckedQueue::longestPause);
        switch (kind) {
            case PAUSE, LONG_PAUSE -> {
                node.process().pause();
                Thread.sleep(kind == Fault.PAUSE ? 200 + random.nextInt(800) : 4_000);
                node.process().resume();
                await(100);
            }
            case KILL -> {
                node.kill();
                await(100);
            }
            case PLANNED_STOP -> {
                node.terminate();
                await(100);
            }
        }
        Duration pause =
                queues.stream()
                        .map(CheckedQueue::longestPause)
                        .max(Duration::compareTo)
                        .orElseThrow();
        if (pause.compareTo(MIN_EFFECTIVE_PAUSE) >= 0) {
            pauses.computeIfAbsent(kind, any -> new ArrayList<>()).add(pause.toMillis());
        }
        if (kind == Fault.KILL || kind == Fault.PLANNED_STOP) {
            node.restart();
        }
    }
}
