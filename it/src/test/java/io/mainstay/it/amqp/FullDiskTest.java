package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;

import io.mainstay.it.cluster.SmallDisk;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.Sender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tests a node whose free disk space falls below the watermark while clients publish and consume.
@Tag("amqp-faults")
class FullDiskTest {
    private static final Duration ALARM_TIMEOUT = Duration.ofMinutes(1);
    private static final int MESSAGES = 100;
    private static final String QUEUE = "under-a-full-disk";

    @TempDir Path directory;

    @Test
    void publishersBlockConsumersContinueAndNothingIsLost() throws Exception {
        assumeTrue(
                System.getProperty(BrokerFixture.ADDRESS, "").isEmpty(),
                "only our own node's disk");
        assumeTrue(Boolean.getBoolean("mainstay.long"), "fills a disk: with --long");
        assumeTrue(SmallDisk.isPossible(), "a tmpfs in a mount namespace (unshare)");
        try (SmallDisk disk = new SmallDisk(directory);
                NodeProcess node =
                        NodeProcess.start(
                                disk.host().java(), List.of(), directory, SmallDisk.SETTINGS);
                Client amqp10 = Client.create()) {
            BrokerFixture broker = BrokerFixture.of(node);
            // These connections are left to die with the node. The node does not read a blocked
            // connection, so closing it would hang.
            Connection publishing = broker.factory().newConnection();
            Connection consuming = broker.factory().newConnection();
            List<String> notifications = new CopyOnWriteArrayList<>();
            publishing.addBlockedListener(
                    reason -> notifications.add("blocked: " + reason),
                    () -> notifications.add("unblocked"));
            Channel publisher = publishing.createChannel();
            publisher.confirmSelect();
            publisher.queueDeclare(QUEUE, true, false, false, null);
            for (int i = 0; i < MESSAGES; i++) {
                AmqpTestContext.send(publisher, QUEUE, "m" + i);
            }
            publisher.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());

            Sender sender =
                    amqp10.connect("127.0.0.1", node.amqpPort())
                            .openSender("/exchanges/amq.fanout");
            Conditions.Condition hasCredit = () -> sender.trySend(Message.create("m")) != null;
            Conditions.await("link credit", ALARM_TIMEOUT, hasCredit);

            disk.fill();
            Conditions.await(
                    "the publisher to be blocked", ALARM_TIMEOUT, () -> !notifications.isEmpty());
            assertThat(notifications.getFirst()).contains("low on disk");
            Conditions.await(
                    "revoked link credit",
                    ALARM_TIMEOUT,
                    () -> sender.trySend(Message.create("m")) == null);
            AmqpTestContext.send(publisher, QUEUE, "late");

            Channel consumer = consuming.createChannel();
            RecordingConsumer inbox = RecordingConsumer.on(consumer, QUEUE);
            for (int i = 0; i < MESSAGES; i++) {
                Delivery delivery = inbox.next();
                assertThat(AmqpTestContext.text(delivery.getBody())).isEqualTo("m" + i);
                consumer.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
            }
            assertThat(inbox.isEmpty()).as("what waits is not in the queue").isTrue();

            disk.free();
            Conditions.await(
                    "the publisher to go on", ALARM_TIMEOUT, () -> notifications.size() > 1);
            assertThat(notifications.get(1)).isEqualTo("unblocked");
            Conditions.await("new link credit", ALARM_TIMEOUT, hasCredit);
            publisher.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            assertThat(inbox.nextText()).isEqualTo("late");

            disk.fill();
            Conditions.await(
                    "it to be blocked again", ALARM_TIMEOUT, () -> notifications.size() > 2);
            consumer.basicAck(MESSAGES + 1, false);
            // The close-ok arrives after the node has accepted the ack.
            consumer.close();
            // From the client's view, an accepted ack is not necessarily stored yet.
            awaitEmpty(consuming);
            node.kill();
            node.restart();
            try (Connection connection = broker.factory().newConnection()) {
                Channel channel = connection.createChannel();
                assertThat(channel.queueDeclarePassive(QUEUE).getMessageCount())
                        .as("acknowledged on a full disk, and still there after a start")
                        .isLessThanOrEqualTo(1);
                AmqpTestContext.drain(channel, QUEUE);
                disk.free();
                Channel later = connection.createChannel();
                later.confirmSelect();
                AmqpTestContext.send(later, QUEUE, "after");
                later.waitForConfirmsOrDie(ALARM_TIMEOUT.toMillis());
                assertThat(AmqpTestContext.takeText(channel, QUEUE)).isEqualTo("after");
            }
        }
    }

    private static void awaitEmpty(Connection connection) throws IOException {
        Channel channel = connection.createChannel();
        AmqpTestContext.awaitReady(channel, QUEUE, 0);
    }
}
