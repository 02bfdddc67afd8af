package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import javax.net.SocketFactory;

/// Tests a client that stops reading its deliveries, and one whose connection is reset.
@AmqpTest
class SlowClientTest {
    private static final int MESSAGES = 600;
    private static final int BYTES = 64 << 10;

    /// The most messages that may be in flight to a client that does not read: the node's own limit
    /// plus the socket buffers, with a margin.
    private static final int MAX_IN_FLIGHT = 400;

    @Test
    void stalledReaderBlocksNoOtherClientAndCatchesUp(AmqpTestContext amqp) throws Exception {
        Channel publisher = amqp.confirmChannel();
        String slow = amqp.queue(publisher);
        String other = amqp.queue(publisher);
        PausableSocketFactory gate = new PausableSocketFactory();
        ConnectionFactory factory = amqp.broker().factory();
        factory.setRequestedHeartbeat(0);
        factory.setSocketFactory(gate);
        try (Connection connection = factory.newConnection()) {
            Channel reader = connection.createChannel();
            RecordingConsumer inbox = RecordingConsumer.on(reader, slow, true, Map.of());
            gate.pause();
            byte[] body = new byte[BYTES];
            for (int i = 0; i < MESSAGES; i++) {
                body[0] = (byte) i;
                body[1] = (byte) (i >> 8);
                publisher.basicPublish(
                        "", slow, MessageProperties.MINIMAL_PERSISTENT_BASIC, body.clone());
            }
            publisher.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());

            RecordingConsumer others = RecordingConsumer.on(amqp.channel(), other, true, Map.of());
            for (int i = 0; i < 100; i++) {
                AmqpTestContext.sendConfirmed(publisher, other, "m" + i);
                assertThat(others.nextText()).isEqualTo("m" + i);
            }
            assertThat(publisher.queueDeclarePassive(slow).getMessageCount())
                    .as("not sent to one who does not read")
                    .isGreaterThan(MESSAGES - MAX_IN_FLIGHT);

            gate.resume();
            for (int i = 0; i < MESSAGES; i++) {
                byte[] got = inbox.next().getBody();
                assertThat(got).hasSize(BYTES);
                assertThat((got[0] & 0xff) | (got[1] & 0xff) << 8).isEqualTo(i);
            }
        }
    }

    @Test
    void directRepliesWaitBehindABacklogAndCloseTheChannelAtTheirLimit(AmqpTestContext amqp)
            throws Exception {
        assumeTrue(amqp.broker().isMainstay(), "RabbitMQ has no limit");
        Channel server = amqp.confirmChannel();
        String requests = amqp.queue(server);
        String backlog = amqp.queue(server);
        PausableSocketFactory gate = new PausableSocketFactory();
        ConnectionFactory factory = amqp.broker().factory();
        factory.setRequestedHeartbeat(0);
        factory.setSocketFactory(gate);
        try (Connection connection = factory.newConnection()) {
            Channel client = connection.createChannel();
            CompletableFuture<Throwable> closed = new CompletableFuture<>();
            client.addShutdownListener(closed::complete);
            String replyTo = "amq.rabbitmq.reply-to";
            RecordingConsumer replies = RecordingConsumer.on(client, replyTo, true, Map.of());
            RecordingConsumer.on(client, backlog, true, Map.of());
            client.basicPublish(
                    "",
                    requests,
                    MessageProperties.BASIC.builder().replyTo(replyTo).build(),
                    new byte[0]);
            String key = AmqpTestContext.take(server, requests).getProps().getReplyTo();

            gate.pause();
            flood(server, backlog, MAX_IN_FLIGHT);
            AmqpTestContext.sendConfirmed(server, key, "reply");
            gate.resume();
            assertThat(replies.nextText()).isEqualTo("reply");

            gate.pause();
            flood(server, key, MESSAGES);
            gate.resume();
            assertThat(closed.get(60, TimeUnit.SECONDS)).hasMessageContaining("reply-code=406");
        }
    }

    private static void flood(Channel publisher, String key, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            publisher.basicPublish("", key, null, new byte[BYTES]);
        }
        publisher.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
    }

    @Test
    void unackedMessagesOfADisconnectedConsumerAreRedeliveredInOrder(AmqpTestContext amqp)
            throws Exception {
        Channel publisher = amqp.confirmChannel();
        String queue = amqp.queue(publisher);
        AmqpTestContext.sendConfirmed(publisher, queue, "a", "b", "c", "d");
        PausableSocketFactory gate = new PausableSocketFactory();
        ConnectionFactory factory = amqp.broker().factory();
        factory.setSocketFactory(gate);
        Connection connection = factory.newConnection();
        Channel channel = connection.createChannel();
        channel.basicQos(3);
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        assertThat(inbox.nextTexts(3)).containsExactly("a", "b", "c");

        gate.reset();

        Conditions.await(
                "the client to notice", AmqpTestContext.TIMEOUT, () -> !connection.isOpen());
        AmqpTestContext.awaitReady(publisher, queue, 4);
        for (String text : new String[] {"a", "b", "c"}) {
            com.rabbitmq.client.GetResponse got = AmqpTestContext.take(publisher, queue);
            assertThat(AmqpTestContext.text(got)).isEqualTo(text);
            assertThat(got.getEnvelope().isRedeliver()).as(text).isTrue();
        }
        assertThat(AmqpTestContext.take(publisher, queue).getEnvelope().isRedeliver()).isFalse();
    }

    /// Creates one socket whose reads can be paused, or that can be closed without an AMQP close.
    private static final class PausableSocketFactory extends SocketFactory {
        private final Semaphore open = new Semaphore(1);
        private final Socket socket =
                new Socket() {
                    @Override
                    public InputStream getInputStream() throws IOException {
                        return new FilterInputStream(super.getInputStream()) {
                            @Override
                            public int read(byte[] to, int from, int max) throws IOException {
                                pass();
                                return super.read(to, from, max);
                            }
                        };
                    }
                };

        private void pass() {
            open.acquireUninterruptibly();
            open.release();
        }

        void pause() {
            open.acquireUninterruptibly();
        }

        void resume() {
            open.release();
        }

        void reset() throws IOException {
            // Send a TCP reset instead of an orderly close.
            socket.setSoLinger(true, 0);
            socket.close();
        }

        @Override
        public Socket createSocket() {
            return socket;
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return connected(new InetSocketAddress(host, port));
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort)
                throws IOException {
            return createSocket(host, port);
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            return connected(new InetSocketAddress(host, port));
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
                throws IOException {
            return createSocket(host, port);
        }

        private Socket connected(InetSocketAddress address) throws IOException {
            socket.connect(address);
            return socket;
        }
    }
}
