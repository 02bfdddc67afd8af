package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.Result;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.topology.command.TopologyCommand;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// A node with a backlog grows into a cluster of three, and its queues survive its loss with the
/// same messages, order and bytes.
@Timeout(900)
@LongTest
class ReplicasTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /// More messages than the log retains after a snapshot, and more index than the heap caches.
    private static final int MESSAGES = 20_000;

    private static final int BODY_BYTES = 1_000;

    @TempDir Path directory;

    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private InProcessCluster cores;

    @AfterEach
    void close() {
        cores.close();
        eventLoop.shutdown();
    }

    private static Messaging messaging(NodeCore node) {
        return node.services().get(Messaging.class);
    }

    private static QueueView declare(NodeCore node, String name) throws Exception {
        return declare(node, name, FieldTable.EMPTY);
    }

    private static QueueView declare(NodeCore node, String name, FieldTable arguments)
            throws Exception {
        DeclareQueue wish = new DeclareQueue("/", name, true, false, "", arguments);
        TopologyUpdate done =
                ((Result.Applied<TopologyUpdate>)
                                messaging(node).topology().change(wish).get(60, TimeUnit.SECONDS))
                        .value();
        return java.util.Objects.requireNonNull(done.queue());
    }

    private static byte[] body(int number) {
        byte[] body = new byte[BODY_BYTES];
        new java.util.Random(number).nextBytes(body);
        ByteBuffer.wrap(body).putInt(number);
        return body;
    }

    private void publish(NodeCore node, QueueView queue, int from, int to) throws Exception {
        QueueSession session = messaging(node).openSession(eventLoop, "publisher");
        CountDownLatch left = new CountDownLatch(to - from);
        AtomicInteger refused = new AtomicInteger();
        eventLoop.execute(
                () -> {
                    for (int i = from; i < to; i++) {
                        session.publish(
                                new ComposedMessage(
                                        "",
                                        queue.name(),
                                        MessageProperties.NONE.withDeliveryMode(2),
                                        body(i),
                                        -1,
                                        null),
                                List.of(queue),
                                (sequence, outcome) -> {
                                    if (outcome != PublishOutcome.CONFIRMED) {
                                        refused.incrementAndGet();
                                    }
                                    left.countDown();
                                },
                                i);
                    }
                    session.flush();
                });
        assertThat(left.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(() -> left.getCount() + " answers are missing")
                .isTrue();
        assertThat(refused).hasValue(0);
    }

    /// Consumes everything, and checks the content and order of the messages.
    private void consumeAll(NodeCore node, QueueView queue) throws Exception {
        consume(MESSAGES, node, queue);
    }

    /// An overloaded machine may elect another leader meanwhile. Acks that the old leader had not
    /// replicated are then lost, so an earlier message may arrive again, marked as redelivered.
    private void consume(int messages, NodeCore node, QueueView queue) throws Exception {
        QueueSession session = messaging(node).openSession(eventLoop, "consumer");
        int next = 0;
        while (next < messages) {
            CompletableFuture<GetOutcome> told = new CompletableFuture<>();
            eventLoop.execute(() -> session.get(queue, true, told::complete));
            GetOutcome outcome = told.get(60, TimeUnit.SECONDS);
            assertThat(outcome).as("message %d", next).isInstanceOf(GetOutcome.Fetched.class);
            Delivery delivery = ((GetOutcome.Fetched) outcome).delivery();
            ByteBuffer bytes = delivery.message().body();
            byte[] got = new byte[bytes.remaining()];
            bytes.duplicate().get(got);
            int number = ByteBuffer.wrap(got).getInt();
            int expected = number < next && delivery.redelivered() ? number : next++;
            assertThat(number).as("redelivered: %s", delivery.redelivered()).isEqualTo(expected);
            assertThat(got).as("message %d", expected).isEqualTo(body(expected));
        }
    }

    private static RaftGroup.GroupStatus status(NodeCore node, QueueView queue) {
        return node.groups().group(queue.group()).status();
    }

    /// A queue's new leader also needs a majority of `meta`, to read the topology.
    private static boolean allVote(NodeCore node) {
        return node.groups().meta().status().voters().size() == 3
                && node.groups().hosted(GroupKind.DATA).stream()
                        .allMatch(group -> group.status().voters().size() == 3);
    }

    @Test
    void nodeThatJoinedWithoutReplicasAcquiresThemOnRestart() throws Exception {
        cores = new InProcessCluster(directory, Map.of("cluster.replicas", "false"));
        NodeCore one = cores.start("one");
        QueueView queue = declare(one, "old");
        publish(one, queue, 0, 100);
        cores.join("two", one);
        cores.join("three", one);
        for (String name : List.of("two", "three")) {
            NodeCore without = cores.all().get(name);
            assertThat(without.groups().hosted(GroupKind.DATA)).isEmpty();
            without.close();
            cores.restart(name, Map.of("cluster.replicas", "true"));
        }
        await().atMost(TIMEOUT).until(() -> allVote(one));
    }

    private static boolean hasVoters(NodeCore node, Integer... voters) {
        return node.groups().hosted(GroupKind.DATA).stream()
                .allMatch(group -> Set.copyOf(group.status().voters()).equals(Set.of(voters)));
    }

    /// Moves all replicas off `from`, and lets `to` host replicas.
    ///
    /// @param voters the expected voters afterwards
    private void move(String from, String to, Integer... voters) throws Exception {
        NodeCore giving = cores.all().get(from);
        assertThat(giving.groups().removeReplicas(Set.copyOf(GroupKind.DATA.ids(8))).get())
                .as("it is still a voter")
                .isFalse();
        ClusterManager cluster = giving.cluster();
        cluster.setReplicaPreference(
                        giving.groups().nodeId(), ClusterMember.ReplicaPreference.ELSEWHERE)
                .get(60, TimeUnit.SECONDS);
        cluster.setReplicaPreference(
                        cores.all().get(to).groups().nodeId(),
                        ClusterMember.ReplicaPreference.WANTED)
                .get(60, TimeUnit.SECONDS);
        await().atMost(TIMEOUT)
                .until(
                        () ->
                                giving.groups().hosted(GroupKind.DATA).isEmpty()
                                        && hasVoters(cores.all().get(to), voters));
    }

    /// The node that bootstrapped the cluster releases its replicas and later acquires them again,
    /// without its old data and without a restart.
    @Test
    void replicasMoveToAnotherNodeAndBack() throws Exception {
        cores = new InProcessCluster(directory, Map.of());
        NodeCore one = cores.start("one");
        QueueView queue = declare(one, "backlog");
        publish(one, queue, 0, MESSAGES - 2_000);
        cores.join("two", one);
        cores.join("three", one);
        await().atMost(TIMEOUT).until(() -> allVote(one));
        assertThat(cores.join("four", one).groups().hosted(GroupKind.DATA)).isEmpty();
        move("one", "four", 2, 3, 4);
        publish(cores.all().get("four"), queue, MESSAGES - 2_000, MESSAGES);
        move("four", "one", 1, 2, 3);
        NodeCore again = cores.all().get("one");
        cores.all().get("two").close();
        await().atMost(TIMEOUT).until(() -> messaging(again).isAvailable(queue));
        consumeAll(again, queue);
    }

    /// Changes one byte of a message's body, wherever the node stores it.
    private void corrupt(String node, int number) throws IOException {
        String wanted = new String(body(number), StandardCharsets.ISO_8859_1);
        int places = 0;
        try (Stream<Path> paths = Files.walk(directory.resolve(node).resolve("journal"))) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(wanted);
                if (at >= 0) {
                    bytes[at + BODY_BYTES / 2] ^= 1;
                    Files.write(file, bytes);
                    places++;
                }
            }
        }
        assertThat(places).isPositive();
    }

    @Test
    void dataCorruptedAtRestIsRepairedFromAReplica() throws Exception {
        cores = new InProcessCluster(directory, Map.of());
        NodeCore one = cores.start("one");
        NodeCore two = cores.join("two", one);
        NodeCore three = cores.join("three", one);
        await().atMost(TIMEOUT).until(() -> allVote(one));
        QueueView queue = declare(one, "hurt");
        publish(one, queue, 0, MESSAGES);
        // Startup rejects corruption in data that the state may still need.
        await().atMost(TIMEOUT).until(() -> status(one, queue).snapshotOffset() > 0);
        one.close();
        corrupt("one", 10);
        NodeCore again = cores.restart("one", Map.of());
        await().atMost(TIMEOUT)
                .until(
                        () -> {
                            two.groups().resign(queue.group(), 1);
                            three.groups().resign(queue.group(), 1);
                            return messaging(again).isAvailable(queue)
                                    && status(again, queue).role() == RaftGroup.Role.LEADER;
                        });
        consumeAll(again, queue);
    }

    /// A single-replica queue from before format level 5 stays on its node, also when it is declared
    /// again, and clients reach it from any node.
    @Test
    void singleReplicaQueueSurvivesRestartOfItsNode() throws Exception {
        cores = new InProcessCluster(directory, Map.of());
        NodeCore one = cores.start("one");
        NodeCore two = cores.join("two", one);
        FieldTable oneCopy = new FieldTable(Map.of("x-copies", 1));
        TopologyCommand released =
                new TopologyCommand.DeclareSingleReplicaQueue(
                        2, new TopologyChange.DeclareQueue("/", "fast", true, false, "", oneCopy));
        new CommandWriter<>(two.groups().meta(), MachineId.TOPOLOGY, 1 << 20)
                .write(EncodedCommand.of(TopologyCommand.CODEC, released, false), _ -> {});
        await().atMost(TIMEOUT)
                .until(() -> messaging(two).topology().view().vhost("/").queue("fast") != null);
        QueueView queue = declare(two, "fast", oneCopy);
        assertThat(queue.group()).isEqualTo(GroupKind.SINGLE.id(2));
        await().atMost(TIMEOUT)
                .until(() -> messaging(one).topology().view().queue(queue.id()) != null);
        publish(one, queue, 0, 100);
        two.close();
        cores.restart("two", Map.of());
        consume(100, one, queue);
    }

    @Test
    void backlogIsReplicatedAndSurvivesLossOfItsNode() throws Exception {
        cores = new InProcessCluster(directory, Map.of());
        NodeCore one = cores.start("one");
        QueueView queue = declare(one, "backlog");
        publish(one, queue, 0, MESSAGES - 1_000);
        NodeCore two = cores.join("two", one);
        publish(one, queue, MESSAGES - 1_000, MESSAGES);
        NodeCore three = cores.join("three", one);
        await().atMost(TIMEOUT).until(() -> allVote(one));
        one.close();
        await().atMost(TIMEOUT)
                .until(
                        () ->
                                messaging(two).isAvailable(queue)
                                        || messaging(three).isAvailable(queue));
        NodeCore leader = status(two, queue).role() == RaftGroup.Role.LEADER ? two : three;
        consumeAll(leader, queue);
    }
}
