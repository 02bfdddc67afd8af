package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.ProgramOutput;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ConsumerBrokerExchange;
import org.apache.activemq.command.MessageAck;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs Spring's starter, an old client and the program of "From ActiveMQ" in their own JVMs.
@LongTest
class JmsProgramsTest extends JmsTestBase {

    private static final String CURRENT_CLIENT =
            JavaProcess.classpathOf(ExamplePaths.activeMqSpring());
    private static final String OLD_CLIENT =
            ExamplePaths.activeMqSpring().resolve("old-client") + "/*";

    private static final String MOVE = "../examples/from-activemq/MoveMessages.java";

    @AutoClose private static NodeProcess node;
    @TempDir private Path directory;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = NodeProcess.start(home);
    }

    private static String url() {
        return "tcp://127.0.0.1:" + node.port("openwire");
    }

    @Override
    protected ConnectionFactory factory() {
        return new ActiveMQConnectionFactory(url());
    }

    private List<String> run(String classpath, String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                JavaProcess.sameJava().toString(),
                                NodeProcess.C1_ONLY_FLAG,
                                "-cp",
                                classpath));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("output.log");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as(Files.readString(log))
                    .isTrue();
            return Files.readAllLines(log);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void springStarterNeedsOnlyTheBrokerUrl() throws Exception {
        assertThat(
                        run(
                                CURRENT_CLIENT,
                                "io.mainstay.peer.jms.SpringOnActiveMq",
                                "--spring.activemq.broker-url=" + url()))
                .contains("=> tea at attempt 2", "=> tea costs 3", "=> poison");
    }

    @Test
    void oldClientSpeaksVersion10() throws Exception {
        Path source = Path.of(getClass().getResource("/jms/OldClient.java").toURI());
        assertThat(run(OLD_CLIENT, source.toString(), "failover:" + url()))
                .contains(
                        "=> text 2",
                        "=> redelivered true",
                        "=> javax.jms.InvalidDestinationException");
    }

    /// Loses one ack, as if the program had died after storing that message.
    private static final class AckDropper extends BrokerPluginSupport {
        private final AtomicInteger acks = new AtomicInteger();

        @Override
        public void acknowledge(ConsumerBrokerExchange exchange, MessageAck ack) throws Exception {
            if (!ack.isIndividualAck() || acks.incrementAndGet() != 100) {
                super.acknowledge(exchange, ack);
            }
        }
    }

    @Test
    void guideMovesAQueueBack() throws Exception {
        Session source = session();
        Queue queue = source.createQueue(name);
        Message original = source.createTextMessage("first");
        original.setIntProperty("amount", 7);
        source.createProducer(queue).send(original, DeliveryMode.PERSISTENT, 4, 3_600_000);
        send(source, queue, numbers(200));

        try (var activeMq = new EmbeddedActiveMq(directory)) {
            assertThat(run(CURRENT_CLIENT, MOVE, url(), activeMq.url(), "queue", name))
                    .contains("Moved 201 messages");

            try (Connection back = connect(new ActiveMQConnectionFactory(activeMq.url()), null)) {
                MessageConsumer consumer = session(back).createConsumer(queue);
                Message moved = expect(consumer, "first");
                assertThat(moved.getJMSMessageID()).isEqualTo(original.getJMSMessageID());
                assertThat(moved.getJMSExpiration()).isEqualTo(original.getJMSExpiration());
                assertThat(moved.getObjectProperty("amount")).isEqualTo(7);
                expect(consumer, numbers(200));
            }
            assertThat(
                            ProgramOutput.of(
                                    directory,
                                    Map.of(),
                                    JavaProcess.sameJava().toString(),
                                    "-cp",
                                    CURRENT_CLIENT,
                                    MOVE,
                                    url(),
                                    activeMq.url(),
                                    "subscription",
                                    "shop.2",
                                    "audit",
                                    name))
                    .contains("must be Mainstay");
        }
        assertThat(browse(source.createBrowser(queue))).isEmpty();
    }

    @Test
    void guideMovesAQueueAndADurableSubscription() throws Exception {

        Session target = session();
        Queue queue = target.createQueue(name);
        Topic topic = target.createTopic(name);
        MessageConsumer bystander = target.createConsumer(topic);
        Message original = target.createTextMessage("first");
        try (var activeMq = new EmbeddedActiveMq(directory, new AckDropper())) {
            try (Connection old =
                    connect(new ActiveMQConnectionFactory(activeMq.url()), "shop.1")) {
                Session source = session(old, Session.SESSION_TRANSACTED);
                source.createDurableSubscriber(topic, "audit", "text <> 'b'", false).close();
                source.createProducer(queue).send(original, DeliveryMode.PERSISTENT, 4, 3_600_000);
                send(source, queue, numbers(200));
                send(source, topic, "a", "b", "c");
                source.commit();
            }
            assertThat(run(OLD_CLIENT, MOVE, activeMq.url(), url(), "queue", name))
                    .contains("Moved 201 messages");
            assertThat(run(OLD_CLIENT, MOVE, activeMq.url(), url(), "queue", name))
                    .contains("Moved 1 messages");
            assertThat(
                            run(
                                    CURRENT_CLIENT,
                                    MOVE,
                                    activeMq.url(),
                                    url(),
                                    "subscription",
                                    "shop.1",
                                    "audit",
                                    name,
                                    "text <> 'b'"))
                    .contains("Moved 2 messages");
            try (Connection old = connect(new ActiveMQConnectionFactory(activeMq.url()), null)) {
                assertThat(browse(session(old).createBrowser(queue))).isEmpty();
            }
        }
        MessageConsumer consumer = target.createConsumer(queue);
        Message moved = expect(consumer, "first");
        assertThat(moved.getJMSMessageID()).isEqualTo(original.getJMSMessageID());
        assertThat(moved.getJMSExpiration()).isEqualTo(original.getJMSExpiration());
        expect(consumer, numbers(200));
        send(target, queue, "no duplicate");
        expect(consumer, "no duplicate");
        send(target, topic, "b", "d");
        expect(bystander, "b");
        MessageConsumer subscriber =
                session(connect(factory(), "shop.1"))
                        .createDurableSubscriber(topic, "audit", "text <> 'b'", false);
        assertThat(expect(subscriber, "a").getJMSDestination()).isEqualTo(topic);
        expect(subscriber, "c", "d");
    }
}
