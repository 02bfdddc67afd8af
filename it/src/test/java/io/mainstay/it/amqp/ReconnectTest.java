package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import org.junit.jupiter.api.Test;

import java.net.Socket;
import java.util.concurrent.atomic.AtomicReference;

/// Tests a client that reconnects at once after its connection broke. Its exclusive queues and
/// consumers linger for a moment and must not block it.
@AmqpTest
class ReconnectTest {

    private static final int TIMES = 60;

    /// Opens a connection whose socket a test can close without an AMQP close, as a network failure
    /// does.
    private static final class BreakableConnector {
        final AtomicReference<Socket> socket = new AtomicReference<>();
        final Connection connection;

        BreakableConnector(BrokerFixture broker) throws Exception {
            ConnectionFactory factory = broker.factory();
            factory.setSocketConfigurator(socket::set);
            connection = factory.newConnection();
        }

        void breakOff() throws Exception {
            socket.get().close();
        }
    }

    @Test
    void itsExclusiveQueueIsDeclaredAgain(AmqpTestContext amqp, BrokerFixture broker)
            throws Exception {
        String queue = amqp.queueName();
        for (int i = 0; i < TIMES; i++) {
            BreakableConnector client = new BreakableConnector(broker);
            Channel channel = client.connection.createChannel();
            assertThat(channel.queueDeclare(queue, false, true, false, null).getMessageCount())
                    .isZero();
            AmqpTestContext.send(channel, queue, "old");
            client.breakOff();
        }
    }

    @Test
    void itsExclusiveConsumerConsumesAgain(AmqpTestContext amqp, BrokerFixture broker)
            throws Exception {
        String queue = amqp.queue(amqp.channel());
        for (int i = 0; i < TIMES; i++) {
            BreakableConnector client = new BreakableConnector(broker);
            RecordingConsumer.exclusive(client.connection.createChannel(), queue);
            client.breakOff();
        }
    }
}
