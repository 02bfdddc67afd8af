package io.mainstay.head.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import org.junit.jupiter.api.Test;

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
}
