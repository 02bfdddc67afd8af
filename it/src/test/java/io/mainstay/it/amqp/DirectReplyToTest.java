package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.RpcClient;
import com.rabbitmq.client.RpcClientParams;
import com.rabbitmq.client.RpcServer;

import org.junit.jupiter.api.Test;

import java.util.Map;

/// Tests direct reply-to, which delivers responses without a reply queue.
@AmqpTest
class DirectReplyToTest {
    private static final String REPLY_TO = "amq.rabbitmq.reply-to";

    private static BasicProperties request() {
        return new BasicProperties.Builder().replyTo(REPLY_TO).correlationId("1").build();
    }

    @Test
    void replyReachesTheRequestersConsumer(AmqpTestContext amqp) throws Exception {
        Channel requester = amqp.channel();
        Channel server = amqp.channel();
        String queue = amqp.queue(server);
        RecordingConsumer responses = RecordingConsumer.on(requester, REPLY_TO, true, Map.of());
        requester.basicPublish("", queue, request(), AmqpTestContext.bytes("question"));

        BasicProperties got = AmqpTestContext.take(server, queue).getProps();
        assertThat(got.getReplyTo()).startsWith(REPLY_TO + ".");
        server.queueDeclarePassive(got.getReplyTo());
        server.basicPublish(
                "",
                got.getReplyTo(),
                new BasicProperties.Builder().correlationId(got.getCorrelationId()).build(),
                AmqpTestContext.bytes("answer"));
        Delivery response = responses.next();
        assertThat(AmqpTestContext.text(response.getBody())).isEqualTo("answer");
        assertThat(response.getProperties().getCorrelationId()).isEqualTo("1");
    }

    @Test
    void clientLibraryRpcWorks(AmqpTestContext amqp) throws Exception {
        Channel serverChannel = amqp.channel();
        String queue = amqp.queue(serverChannel);
        RpcServer server =
                new RpcServer(serverChannel, queue) {
                    @Override
                    public byte[] handleCall(byte[] body, BasicProperties reply) {
                        return AmqpTestContext.bytes(
                                AmqpTestContext.text(body).toUpperCase(java.util.Locale.ROOT));
                    }
                };
        Thread loop =
                Thread.ofVirtual()
                        .start(
                                () -> {
                                    try {
                                        server.mainloop();
                                    } catch (java.io.IOException e) {
                                        throw new java.io.UncheckedIOException(e);
                                    }
                                });
        RpcClientParams parameters =
                new RpcClientParams()
                        .channel(amqp.channel())
                        .exchange("")
                        .routingKey(queue)
                        .timeout((int) AmqpTestContext.TIMEOUT.toMillis());
        RpcClient client = new RpcClient(parameters);
        for (int i = 0; i < 100; i++) {
            assertThat(client.stringCall("call " + i)).isEqualTo("CALL " + i);
        }
        client.close();
        server.terminateMainloop();
        // Otherwise the loop would wait for the next request.
        loop.interrupt();
        assertThat(loop.join(AmqpTestContext.TIMEOUT)).as("the server ended").isTrue();
    }

    @Test
    void replyWithoutARequesterIsUnroutable(AmqpTestContext amqp) throws Exception {
        Channel requester = amqp.channel();
        Channel server = amqp.channel();
        String queue = amqp.queue(server);
        RecordingConsumer.on(requester, REPLY_TO, true, Map.of());
        requester.basicPublish("", queue, request(), AmqpTestContext.bytes("question"));
        String replyTo = AmqpTestContext.take(server, queue).getProps().getReplyTo();
        requester.close();
        ExpectedClose.verify(
                ExpectedClose.channel(404, "no queue '" + replyTo + "'"),
                server,
                () -> server.queueDeclarePassive(replyTo));
    }

    @Test
    void requestWithoutAConsumerIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        ExpectedClose.verify(
                ExpectedClose.channel(406, "fast reply consumer does not exist"),
                channel,
                () -> channel.basicPublish("", queue, request(), new byte[0]));
    }

    @Test
    void theConsumerMustNotAcknowledge(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "reply consumer cannot acknowledge"),
                channel,
                () -> RecordingConsumer.on(channel, REPLY_TO));
    }

    @Test
    void oneConsumerForAChannel(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        RecordingConsumer.on(channel, REPLY_TO, true, Map.of());
        ExpectedClose.verify(
                ExpectedClose.channel(406, "reply consumer already set"),
                channel,
                () -> RecordingConsumer.on(channel, REPLY_TO, true, Map.of()));
    }
}
