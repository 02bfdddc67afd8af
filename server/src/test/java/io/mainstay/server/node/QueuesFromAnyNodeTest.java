package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.NodeServices;
import io.mainstay.common.Result;
import io.mainstay.kernel.cluster.AdvertisedPeerAddress;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.DirectReplyForwarder;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.modules.ServerModules;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Clients at each of three nodes use the same queues, which the first one leads.
@Timeout(600)
class QueuesFromAnyNodeTest {

    @TempDir Path directory;

    private final Map<String, NodeCore> nodes = new TreeMap<>();
    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();

    @AfterEach
    void close() {
        nodes.values().forEach(NodeCore::close);
        eventLoop.shutdown();
    }

    private NodeCore start(String name, Map<String, String> more) throws Exception {
        Map<String, String> all = new HashMap<>(more);
        all.put("data.dir", directory.resolve(name).toString());
        all.put("node.id", name);
        all.put("journal.segment-bytes", "16MiB");
        all.put("peer.port", "0");
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> all.put(port.id() + ".enabled", "false"));
        NodeServices services = new NodeServices();
        NodeCore core = NodeCore.open(ConfigLoader.load(null, all, Map.of()), services);
        nodes.put(name, core);
        core.startPlacement();
        core.domains().forEach(Domain::onListening);
        core.cluster().onStarted(Map.of());
        return core;
    }

    private <T> T call(Consumer<Consumer<T>> request) throws Exception {
        CompletableFuture<T> told = new CompletableFuture<>();
        eventLoop.execute(() -> request.accept(told::complete));
        return told.get(60, TimeUnit.SECONDS);
    }

    private static QueueView declare(NodeCore at, String name, String owner) throws Exception {
        Result<TopologyUpdate> outcome =
                at.services()
                        .get(Messaging.class)
                        .topology()
                        .change(new DeclareQueue("/", name, true, false, owner, FieldTable.EMPTY))
                        .get(60, TimeUnit.SECONDS);
        assertThat(outcome).isInstanceOf(Result.Applied.class);
        return Objects.requireNonNull(((Result.Applied<TopologyUpdate>) outcome).value().queue());
    }

    private QueueSession session(NodeCore at) {
        return at.services().get(Messaging.class).openSession(eventLoop, "test");
    }

    private PublishOutcome publish(QueueSession session, QueueView queue, int number)
            throws Exception {
        return call(
                told -> {
                    session.publish(
                            new ComposedMessage(
                                    "",
                                    queue.name(),
                                    MessageProperties.NONE.withDeliveryMode(2),
                                    new byte[] {(byte) number},
                                    -1,
                                    null),
                            List.of(queue),
                            (sequence, outcome) -> told.accept(outcome),
                            0);
                    session.flush();
                });
    }

    private int consume(QueueSession session, QueueView queue) throws Exception {
        GetOutcome got = call(told -> session.get(queue, true, told));
        assertThat(got).isInstanceOf(GetOutcome.Fetched.class);
        return ((GetOutcome.Fetched) got).delivery().message().body().get();
    }

    /// Direct replies, which have no queue: a small one, and one that exceeds the size of a single
    /// peer request.
    private void repliesReachOtherNodes(NodeCore from, NodeCore to) throws Exception {
        BlockingQueue<StoredMessage> came = new LinkedBlockingQueue<>();
        DirectReplyForwarder there = to.services().get(Messaging.class).replyForwarder();
        there.registerReceiver(
                new DirectReplyForwarder.LocalReplyReceiver() {
                    @Override
                    public boolean hasConsumer(String name) {
                        return name.equals("asker");
                    }

                    @Override
                    public void onReply(String name, StoredMessage message) {
                        came.add(message);
                    }
                });
        DirectReplyForwarder here = from.services().get(Messaging.class).replyForwarder();
        assertThat(
                        this.<Boolean>call(
                                told -> here.checkConsumer(there.localNodeId(), "asker", told)))
                .isTrue();
        assertThat(
                        this.<Boolean>call(
                                told -> here.checkConsumer(there.localNodeId(), "nobody", told)))
                .isFalse();
        for (int bodyBytes : new int[] {3, 2 << 20}) {
            byte[] none = {};
            ByteBuffer bytes = ByteBuffer.allocate(StoredMessage.bytes(none, none, 0, bodyBytes));
            StoredMessage.writePrefix(bytes, none, none, ByteBuffer.allocate(0));
            here.forward(there.localNodeId(), "asker", new StoredMessage(bytes.rewind()));
            StoredMessage reply = came.poll(60, TimeUnit.SECONDS);
            assertThat(reply).isNotNull();
            assertThat(reply.bodyBytes()).isEqualTo(bodyBytes);
        }
    }

    @Test
    void messagePublishedAtOneNodeIsConsumedAtAnother() throws Exception {
        NodeCore one = start("one", Map.of());
        String own = new AdvertisedPeerAddress("", 0).withDefaultPort("127.0.0.1");
        for (String name : new String[] {"two", "three"}) {
            String token = one.cluster().invite(own).get(60, TimeUnit.SECONDS);
            start(name, Map.of("cluster.join", own, "cluster.token", token));
        }
        NodeCore two = nodes.get("two");
        NodeCore three = nodes.get("three");
        QueueView queue = declare(two, "orders", "");
        assertThat(publish(session(two), queue, 1)).isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(publish(session(three), queue, 2)).isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(publish(session(one), queue, 3)).isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(consume(session(three), queue)).isEqualTo(1);
        assertThat(consume(session(one), queue)).isEqualTo(2);
        assertThat(consume(session(two), queue)).isEqualTo(3);
        // Hosted on its connection's node, and other nodes may publish to it, as replies do.
        QueueView replies = declare(three, "replies", "connection");
        assertThat(publish(session(two), replies, 4)).isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(consume(session(three), replies)).isEqualTo(4);
        repliesReachOtherNodes(two, three);
        for (int i = 0; i < 50; i++) {
            String name = "told-" + i;
            declare(two, name, "");
            assertThat(List.of(one, three))
                    .allMatch(
                            other ->
                                    other.services()
                                                    .get(Messaging.class)
                                                    .topology()
                                                    .view()
                                                    .vhost("/")
                                                    .queue(name)
                                            != null);
        }
    }
}
