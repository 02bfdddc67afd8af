package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MissedHeartbeatException;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.FaultProxy;

import org.junit.jupiter.api.Test;

/// Tests a network that silently drops all traffic. Both sides detect it only through heartbeats.
@AmqpTest
@LongTest
class HeartbeatsTest {

    /// Two heartbeats may be missed. No stall of the test machine may last that long.
    private static final int HEARTBEAT_SECONDS = 4;

    @Test
    void unreachableConsumersUnackedMessagesAreRequeued(AmqpTestContext amqp, BrokerFixture broker)
            throws Exception {
        Channel here = amqp.confirmChannel();
        String queue = amqp.queue(here);
        AmqpTestContext.sendConfirmed(here, queue, "a", "b");
        try (FaultProxy network = FaultProxy.open(broker.port())) {
            ConnectionFactory factory = broker.factory();
            factory.setHost("127.0.0.1");
            factory.setPort(network.port());
            factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
            Connection far = factory.newConnection();
            Channel channel = far.createChannel();
            RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
            assertThat(inbox.nextText()).isEqualTo("a");
            assertThat(inbox.nextText()).isEqualTo("b");
            assertThat(AmqpTestContext.readyCount(here, queue)).isZero();

            network.halfOpen();

            AmqpTestContext.awaitReady(here, queue, 2);
            GetResponse first = AmqpTestContext.take(here, queue);
            assertThat(AmqpTestContext.text(first)).isEqualTo("a");
            assertThat(first.getEnvelope().isRedeliver()).isTrue();
            Conditions.await(
                    "the client to miss the broker", AmqpTestContext.TIMEOUT, () -> !far.isOpen());
            assertThat(far.getCloseReason()).hasCauseInstanceOf(MissedHeartbeatException.class);
        }
    }

    @Test
    void unreachablePublisherLosesItsExclusiveQueue(AmqpTestContext amqp, BrokerFixture broker)
            throws Exception {
        Channel here = amqp.channel();
        String name = amqp.queueName();
        try (FaultProxy network = FaultProxy.open(broker.port())) {
            ConnectionFactory factory = broker.factory();
            factory.setHost("127.0.0.1");
            factory.setPort(network.port());
            factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
            Channel channel = factory.newConnection().createChannel();
            channel.queueDeclare(name, false, true, false, null);

            network.halfOpen();

            Conditions.await(
                    "the name to be free",
                    AmqpTestContext.TIMEOUT,
                    () -> {
                        Channel trying = here.getConnection().createChannel();
                        try {
                            trying.queueDeclare(name, false, true, false, null);
                            return true;
                        } catch (java.io.IOException locked) {
                            return false;
                        }
                    });
        }
    }
}
