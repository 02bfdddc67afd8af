package io.mainstay.head.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tests a client that reaches its pending limit while publishing to leaderless queues.
class LeaderlessQueuesTest {

    @Test
    void clientIsNotifiedWhenBlockedAndUnblocked() throws Exception {
        FakeMessaging messaging = new FakeMessaging();
        try (AmqpFixture fixture = new AmqpFixture(messaging);
                Connection connection = fixture.connect()) {
            CompletableFuture<String> blocked = new CompletableFuture<>();
            CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
            connection.addBlockedListener(blocked::complete, () -> unblocked.complete(true));
            Channel channel = connection.createChannel();
            channel.queueDeclare("orders", true, false, false, null);
            messaging.leaderless(true);
            channel.basicPublish("", "orders", null, new byte[10]);
            assertThat(blocked.get(60, TimeUnit.SECONDS))
                    .isEqualTo("waiting for a queue leader to be elected");
            assertThat(unblocked).isNotDone();
            messaging.leaderless(false);
            assertThat(unblocked.get(60, TimeUnit.SECONDS)).isTrue();
            assertThat(channel.queueDeclarePassive("orders").getMessageCount()).isEqualTo(1);
        }
    }

    @Test
    void wideFanoutStopsWithinARead() throws Exception {
        int queues = 257;
        int messages = 300;
        FakeMessaging messaging = new FakeMessaging();
        try (AmqpFixture fixture = new AmqpFixture(messaging);
                Connection connection = fixture.connect();
                RawAmqpClient publisher = RawAmqpClient.open(connection.getPort())) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < queues; i++) {
                channel.queueDeclare("q" + i, true, false, false, null);
                channel.queueBind("q" + i, "amq.fanout", "");
            }
            publisher.method(1, 20, 10, ByteBuffer.allocate(1));
            publisher.read();

            // basic.publish to amq.fanout, and the header of an empty message.
            String publish =
                    "01000100000013003c002800000a616d712e66616e6f75740000ce"
                            + "0200010000000e003c000000000000000000000000ce";
            messaging.leaderless(true);
            publisher.raw(HexFormat.of().parseHex(publish.repeat(messages)));
            await().until(() -> channel.messageCount("q0") > 0);
            assertThat(channel.messageCount("q0"))
                    .isLessThanOrEqualTo(AmqpLimits.FANOUT_COPIES / (queues - 1));

            messaging.leaderless(false);
            await().until(() -> channel.messageCount("q0") == messages);

            // A script that exits without connection.close.
            publisher.raw(HexFormat.of().parseHex(publish.repeat(3 * messages)));
            publisher.close();
            await().until(() -> channel.messageCount("q0") == 4 * messages);
        }
    }
}
