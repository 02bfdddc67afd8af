package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Tests the queues and consumers of a node that hangs and then returns.
@LongTest
@Tag("amqp-faults")
class UnreachableQueueTest {
    @Test
    void publisherContinuesAndTheConsumerIsCancelledInsteadOfHavingAGap(@TempDir Path home)
            throws Exception {
        try (var cluster = TestCluster.processes(home, 3, "amqp.leader-timeout-ms=10000");
                Connection hung = connect(cluster.node(1));
                Connection old = connectWithoutCapabilities(cluster.node(1));
                Connection healthy = connect(cluster.node(2))) {
            cluster.awaitBalanced();
            Channel subscriber = hung.createChannel();
            String idle = subscriber.queueDeclare().getQueue();
            String bound = subscriber.queueDeclare().getQueue();
            subscriber.queueBind(bound, "amq.fanout", "");
            RecordingConsumer consumer = RecordingConsumer.on(subscriber, bound);
            Channel uncancellable = old.createChannel();
            String own = uncancellable.queueDeclare().getQueue();
            RecordingConsumer.on(uncancellable, own);
            old.createChannel().queueDelete(own);
            String lost = uncancellable.queueDeclare().getQueue();
            uncancellable.queueBind(lost, "amq.fanout", "");
            RecordingConsumer.on(uncancellable, lost);
            Channel publisher = healthy.createChannel();
            publisher.confirmSelect();
            AmqpTestContext.sendConfirmed(publisher, idle, "kept");

            cluster.node(1).process().pause();
            try {
                publisher.basicPublish("amq.fanout", "", null, new byte[1]);
                publisher.waitForConfirmsOrDie(60_000);
            } finally {
                cluster.node(1).process().resume();
            }

            assertThat(consumer.awaitCancelled()).isTrue();
            assertThat(AmqpTestContext.drain(subscriber, idle)).containsExactly("kept");
            await().until(() -> !uncancellable.isOpen());
            assertThat(uncancellable.getCloseReason()).hasMessageContaining("reply-code=404");
        }
    }

    @Test
    void clientDeclaresItsExclusiveQueueAgainAtAnotherNode(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.processes(home, 3);
                Connection healthy = connect(cluster.node(2))) {
            cluster.awaitBalanced();
            Connection lost = connect(cluster.node(1));
            for (String queue : List.of("hung", "killed")) {
                lost.createChannel().queueDeclare(queue, false, true, true, null);
            }
            assertThatThrownBy(
                            () ->
                                    healthy.createChannel()
                                            .queueDeclare("hung", false, true, true, null))
                    .hasStackTraceContaining("reply-code=405");
            Channel channel = healthy.createChannel();

            cluster.node(1).process().pause();
            await().atMost(Duration.ofMinutes(1))
                    .until(
                            () ->
                                    TestHttp.get(cluster.node(2).httpUrl() + "/api/v1/cluster")
                                            .body()
                                            .contains("away"));
            channel.queueDeclare("hung", false, true, true, null);
            cluster.node(1).kill();
            channel.queueDeclare("killed", false, true, true, null);

            channel.confirmSelect();
            for (String queue : List.of("hung", "killed")) {
                AmqpTestContext.sendConfirmed(channel, queue, "served");
                assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("served");
            }
            lost.abort();
        }
    }

    /// The queues are led by all three nodes.
    @Test
    void pauseOfTheConsumersNodeDeletesNoQueue(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.processes(home, 3);
                Connection hung = connect(cluster.node(1));
                Connection healthy = connect(cluster.node(2));
                RawMqttClient device = new RawMqttClient(cluster.node(1).port("mqtt"), 4)) {
            device.connect("device", true);
            device.subscribe("news", 1);
            cluster.awaitBalanced();
            Channel subscriber = hung.createChannel();
            Channel publisher = healthy.createChannel();
            publisher.confirmSelect();
            subscriber.basicQos(1);
            List<String> durable = IntStream.range(0, 12).mapToObj(i -> "work" + i).toList();
            for (int i = 0; i < durable.size(); i++) {
                String queue = durable.get(i);
                Map<String, Object> arguments =
                        new HashMap<>(Map.of("x-queue-leader-locator", "balanced"));
                if (i % 2 == 1) {
                    arguments.put("x-expires", 4_000);
                }
                subscriber.queueDeclare(queue, true, false, i % 2 == 0, arguments);
                RecordingConsumer.on(subscriber, queue);
                AmqpTestContext.sendConfirmed(publisher, queue, "unacked", "ready");
            }
            String exclusive = subscriber.queueDeclare().getQueue();

            cluster.node(1).process().pause();
            try {
                publisher.basicPublish("", exclusive, null, AmqpTestContext.bytes("waited"));
                publisher.basicPublish(
                        "amq.topic",
                        "news",
                        MessageProperties.PERSISTENT_BASIC,
                        AmqpTestContext.bytes("today"));
                // The length of the fault.
                Thread.sleep(15_000);
            } finally {
                cluster.node(1).process().resume();
            }

            publisher.waitForConfirmsOrDie(60_000);
            assertThat(AmqpTestContext.drain(subscriber, exclusive)).containsExactly("waited");
            assertThat(device.next()).as("a clean MQTT session").startsWith("PUBLISH news today");
            for (String queue : durable) {
                await().until(() -> publisher.consumerCount(queue) == 1);
                assertThat(publisher.messageCount(queue)).as(queue).isPositive();
            }
        }
    }

    private static Connection connect(NodeProcess node) throws Exception {
        return connect(node, new ConnectionFactory());
    }

    private static Connection connectWithoutCapabilities(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setClientProperties(Map.of());
        return connect(node, factory);
    }

    private static Connection connect(NodeProcess node, ConnectionFactory factory)
            throws Exception {
        factory.setHost("127.0.0.1");
        factory.setPort(node.port("amqp"));
        return factory.newConnection();
    }
}
