package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.FaultProxy;
import io.mainstay.testkit.NodeProcess;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/// Runs a producer and a transacted processor on `failover:` under faults. Every message must be
/// processed exactly once.
@Timeout(600)
@LongTest
class OpenWireFailoverTest extends JmsTestBase {

    private static final int MESSAGES_PER_FAULT = 30;

    private final Topic in = new ActiveMQTopic("in");
    private final Queue out = new ActiveMQQueue("out");
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger commits = new AtomicInteger();
    private volatile boolean producing = true;
    private volatile boolean processing = true;
    private List<Integer> ports;
    private Future<?> producer;
    private Future<?> processor;

    private interface Faults {
        void inject() throws Exception;
    }

    @Override
    protected ConnectionFactory factory() {
        var factory =
                new ActiveMQConnectionFactory(
                        ports.stream()
                                .map(port -> "tcp://127.0.0.1:" + port)
                                .collect(
                                        Collectors.joining(
                                                ",",
                                                "failover:(",
                                                ")?randomize=false&maxReconnectDelay=100")));
        factory.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
        factory.getRedeliveryPolicy().setRedeliveryDelay(0);
        return factory;
    }

    @Test
    void connectionResetsNeitherLoseNorDuplicate(@TempDir Path home) throws Exception {
        try (var node = EmbeddedNode.start(home);
                var proxy = FaultProxy.open(node.port("openwire"))) {
            ports = List.of(proxy.port());
            runUnder(
                    () -> {
                        for (int left = Boolean.getBoolean("mainstay.long") ? 60 : 4;
                                left > 0;
                                left--) {
                            proxy.resetConnections();
                            awaitProgress();
                        }
                    });
        }
    }

    @Test
    void nodeKillsNeitherLoseNorDuplicate(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.processes(home, 3)) {
            cluster.awaitBalanced();
            ports = cluster.nodes().stream().map(node -> node.port("openwire")).toList();
            // This subscriber dies with its node, and must not stall the producer.
            session(
                            connect(
                                    new ActiveMQConnectionFactory(
                                            "tcp://127.0.0.1:" + ports.getFirst()),
                                    null))
                    .createConsumer(in);
            runUnder(
                    () -> {
                        var otherNode =
                                new ActiveMQConnectionFactory("tcp://127.0.0.1:" + ports.getLast());
                        assertThatThrownBy(() -> connect(otherNode, name))
                                .isInstanceOf(InvalidClientIDException.class);
                        for (NodeProcess node : cluster.nodes()) {
                            node.kill();
                            awaitProgress();
                            node.restart();
                            awaitProgress();
                        }
                    });
        }
    }

    @Test
    void prefetchedMessagesAreNotOvertakenAfterTheLossOfANode(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.processes(home, 3)) {
            cluster.awaitBalanced();
            ports = cluster.nodes().stream().map(node -> node.port("openwire")).toList();
            try {
                expectOrderAcrossKill(cluster.nodes().getFirst());
            } finally {
                closeConnections();
            }
        }
    }

    /// Queues that AMQP declares spread over the raft groups, so that some keep their leader.
    private void expectOrderAcrossKill(NodeProcess node) throws Exception {
        List<MessageConsumer> consumers = new ArrayList<>();
        Session session = session(Session.CLIENT_ACKNOWLEDGE);
        var amqp = new com.rabbitmq.client.ConnectionFactory();
        amqp.setHost("127.0.0.1");
        amqp.setPort(node.port("amqp"));
        try (var connection = amqp.newConnection()) {
            for (int i = 0; i < 8; i++) {
                String queue = "ordered-" + i;
                connection.createChannel().queueDeclare(queue, true, false, false, null);
                consumers.add(
                        session.createConsumer(
                                new ActiveMQQueue(queue + "?consumer.prefetchSize=10")));
                send(session, new ActiveMQQueue(queue), numbers(30));
            }
        }
        node.kill();
        send(session, out, "reconnected");
        for (MessageConsumer consumer : consumers) {
            for (String text : numbers(30)) {
                expect(consumer, text).acknowledge();
            }
        }
    }

    private void awaitProgress() {
        int sentBefore = sent.get();
        int commitsBefore = commits.get();
        awaitCount("sends", producer, sent, sentBefore + MESSAGES_PER_FAULT);
        awaitCount("commits", processor, commits, commitsBefore + 2);
    }

    /// Waits until a worker's count exceeds `floor`, and reports the worker's exception if it ends.
    private static void awaitCount(String what, Future<?> worker, AtomicInteger count, int floor) {
        Conditions.await(what, DEADLINE, () -> count.get() > floor || worker.isDone());
        if (worker.isDone()) {
            throw new AssertionError("The worker for " + what + " failed", worker.exceptionNow());
        }
    }

    private void runUnder(Faults faults) throws Exception {
        try {
            Session transacted = session(connect(factory(), name), Session.SESSION_TRANSACTED);
            MessageConsumer subscriber = transacted.createDurableSubscriber(in, "processor");
            Session sender = session();
            Session requester = session();
            Queue temporary = requester.createTemporaryQueue();
            MessageConsumer replies = requester.createConsumer(temporary);
            producer = start(() -> produce(sender));
            processor = start(() -> process(transacted, subscriber));
            awaitProgress();
            faults.inject();
            producing = false;
            producer.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
            send(requester, temporary, "restored");
            expect(replies, "restored");

            List<String> results = new ArrayList<>();
            Session reader = session();
            MessageConsumer processed = reader.createConsumer(out);
            while (results.size() < sent.get()) {
                results.add(text(receive(processed)));
            }
            send(sender, in, "end");
            expect(processed, "end");
            processing = false;
            processor.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
            assertThat(results).doesNotHaveDuplicates();
            assertThat(browse(reader.createBrowser(new ActiveMQQueue("ActiveMQ.DLQ")))).isEmpty();
        } finally {
            producing = false;
            processing = false;
            closeConnections();
        }
    }

    private static Future<?> start(Callable<?> work) {
        FutureTask<?> task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    private Void produce(Session session) throws JMSException {
        MessageProducer producer = session.createProducer(in);
        while (producing) {
            producer.send(session.createTextMessage(sent.toString()));
            sent.incrementAndGet();
        }
        return null;
    }

    private Void process(Session session, MessageConsumer subscriber) throws JMSException {
        MessageProducer producer = session.createProducer(out);
        while (processing) {
            try {
                int batch = 0;
                while (batch < 3 && subscriber.receive(20) instanceof Message message) {
                    producer.send(message);
                    batch++;
                }
                session.commit();
                commits.addAndGet(Math.min(batch, 1));
            } catch (JMSException interrupted) {
                session.rollback();
            }
        }
        return null;
    }
}
