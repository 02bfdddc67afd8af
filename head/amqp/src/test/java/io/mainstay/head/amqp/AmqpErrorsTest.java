package io.mainstay.head.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.ShutdownSignalException;

import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.message.FieldTable;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Tests the errors that RabbitMQ's Java client receives, and whether they close the channel or the
/// connection.
class AmqpErrorsTest {

    private AmqpFixture fixture;
    private FakeMessaging messaging;
    private Connection connection;
    private Channel channel;

    @BeforeEach
    void start() throws Exception {
        messaging = new FakeMessaging();
        fixture = new AmqpFixture(messaging);
        connection = fixture.connect();
        channel = connection.createChannel();
    }

    @AfterEach
    void stop() {
        connection.abort();
        fixture.close();
    }

    /// Asserts that the call fails and closes its channel, while the connection stays open.
    private void assertClosesChannel(ThrowingCallable call, String reply) throws Exception {
        assertThatThrownBy(call).satisfies(thrown -> assertThat(reply(thrown)).startsWith(reply));
        assertThat(connection.isOpen()).isTrue();
        channel = connection.createChannel();
    }

    private void assertClosesConnection(ThrowingCallable call, String reply) throws Exception {
        assertThatThrownBy(call).satisfies(thrown -> assertThat(reply(thrown)).startsWith(reply));
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !connection.isOpen());
        connection = fixture.connect();
        channel = connection.createChannel();
    }

    /// Waits for the close reason, which arrives asynchronously for a method without a response.
    private String reasonOf(Channel closing) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !closing.isOpen());
        return reply(closing.getCloseReason());
    }

    private static String reply(Throwable thrown) {
        Throwable cause = thrown;
        while (!(cause instanceof ShutdownSignalException signal)) {
            cause = cause.getCause();
        }
        Method reason = signal.getReason();
        return switch (reason) {
            case AMQP.Channel.Close close -> close.getReplyCode() + " " + close.getReplyText();
            case AMQP.Connection.Close close -> close.getReplyCode() + " " + close.getReplyText();
            default -> reason.toString();
        };
    }

    @Test
    void missingObjectsAreNotFound() throws Exception {
        assertClosesChannel(
                () -> channel.queueDeclarePassive("none"),
                "404 NOT_FOUND - no queue 'none' in vhost '/'");
        assertClosesChannel(
                () -> channel.exchangeDeclarePassive("none"),
                "404 NOT_FOUND - no exchange 'none' in vhost '/'");
        assertClosesChannel(
                () -> channel.basicConsume("none", (t, d) -> {}, t -> {}),
                "404 NOT_FOUND - no queue 'none'");
        channel.basicPublish("none", "k", null, new byte[0]);
        assertThat(reasonOf(channel)).startsWith("404 NOT_FOUND - no exchange 'none'");
        channel = connection.createChannel();
        assertThat(channel.queueDelete("none").getMessageCount()).isZero();
        channel.exchangeDelete("none");
    }

    @Test
    void objectsDeclaredOnAnotherNodeAreFound() throws Exception {
        messaging.changeOnOtherNode(
                new TopologyChange.DeclareQueue("/", "far", true, false, "", FieldTable.EMPTY));
        channel.basicConsume("far", (t, d) -> {}, t -> {});
        messaging.changeOnOtherNode(
                new TopologyChange.DeclareQueue("/", "farther", true, false, "", FieldTable.EMPTY));
        assertThat(channel.queueDeclarePassive("farther").getMessageCount()).isZero();
    }

    @Test
    void heldMessagesRequireAMessageIdAndConfirmMode() throws Exception {
        AMQP.BasicProperties.Builder held =
                new AMQP.BasicProperties.Builder().headers(Map.of("x-hold", "orders.check"));
        channel.basicPublish("", "q", held.messageId("one").build(), new byte[0]);
        assertThat(reasonOf(channel))
                .startsWith(
                        "406 PRECONDITION_FAILED - x-hold, x-commit and x-rollback require a channel"
                                + " in confirm mode");
        channel = connection.createChannel();
        channel.confirmSelect();
        channel.basicPublish("", "q", held.messageId("two words").build(), new byte[0]);
        assertThat(reasonOf(channel))
                .startsWith(
                        "406 PRECONDITION_FAILED - a message with x-hold requires a message_id");
        // This listener has no transaction service.
        channel = connection.createChannel();
        channel.confirmSelect();
        channel.basicPublish("", "q", held.messageId("one").build(), new byte[0]);
        assertThat(channel.waitForConfirms(60_000)).isFalse();
        channel.basicPublish("", "", null, new byte[0]);
        assertThat(channel.isOpen()).isTrue();
    }

    /// Matches RabbitMQ's response for a queue whose node is down.
    @Test
    void unavailableQueuesAreNotFound() throws Exception {
        channel.queueDeclare("q", true, false, false, null);
        messaging.takeDown("q");
        String down = "404 NOT_FOUND - queue is down or inaccessible";
        assertClosesChannel(() -> channel.queueDeclare("q", true, false, false, null), down);
        assertClosesChannel(() -> channel.queueDeclarePassive("q"), down);
        assertClosesChannel(() -> channel.basicConsume("q", (t, d) -> {}, t -> {}), down);
        assertClosesChannel(() -> channel.basicGet("q", true), down);
        assertClosesChannel(() -> channel.queuePurge("q"), down);
        assertClosesChannel(() -> channel.queueDelete("q"), down);
    }

    @Test
    void inequivalentRedeclarationIsRejected() throws Exception {
        channel.queueDeclare("q", true, false, false, null);
        channel.queueDeclare("q", true, false, false, null);
        assertClosesChannel(
                () -> channel.queueDeclare("q", false, false, false, null),
                "406 PRECONDITION_FAILED - inequivalent arg 'durable' for queue 'q' in vhost '/'");
        assertClosesChannel(
                () -> channel.queueDeclare("q", true, false, false, Map.of("x-message-ttl", 5)),
                "406 PRECONDITION_FAILED - inequivalent arg 'x-message-ttl' for queue 'q'");
        channel.exchangeDeclare("x", "direct");
        assertClosesChannel(
                () -> channel.exchangeDeclare("x", "fanout"),
                "406 PRECONDITION_FAILED - inequivalent arg 'type' for exchange 'x'");
    }

    @Test
    void reservedNamesAndTheDefaultExchangeAreRejected() throws Exception {
        assertClosesChannel(
                () -> channel.queueDeclare("amq.mine", true, false, false, null),
                "403 ACCESS_REFUSED - queue name 'amq.mine' contains reserved prefix");
        assertClosesChannel(
                () -> channel.exchangeDeclare("amq.mine", "direct"),
                "403 ACCESS_REFUSED - exchange name 'amq.mine' contains reserved prefix");
        channel.queueDeclare("q", true, false, false, null);
        assertClosesChannel(
                () -> channel.queueBind("q", "", "k"),
                "403 ACCESS_REFUSED - operation not permitted on the default exchange");
    }

    @Test
    void exclusiveQueueIsLockedAndDeletedWithItsConnection() throws Exception {
        channel.queueDeclare("mine", false, true, false, null);
        try (Connection other = fixture.connect()) {
            Channel its = other.createChannel();
            assertThatThrownBy(() -> its.queueDeclarePassive("mine"))
                    .satisfies(
                            thrown ->
                                    assertThat(reply(thrown))
                                            .startsWith(
                                                    "405 RESOURCE_LOCKED - cannot obtain exclusive"
                                                            + " access to locked queue 'mine' in vhost"
                                                            + " '/'"));
        }
        connection.close();
        connection = fixture.connect();
        channel = connection.createChannel();
        assertClosesChannel(() -> channel.queueDeclarePassive("mine"), "404 NOT_FOUND");
    }

    @Test
    void allClientsAreNotifiedOfShutdown() throws Exception {
        List<Connection> others = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            others.add(fixture.connect());
        }
        others.add(connection);
        fixture.close();
        for (Connection told : others) {
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !told.isOpen());
            assertThat(reply(told.getCloseReason()))
                    .isEqualTo(
                            "320 CONNECTION_FORCED - broker forced connection closure with reason"
                                    + " 'shutdown'");
        }
    }

    @Test
    void unknownDeliveryTagIsRejected() throws Exception {
        channel.queueDeclare("q", true, false, false, null);
        channel.basicPublish("", "q", null, new byte[1]);
        long tag = channel.basicGet("q", false).getEnvelope().getDeliveryTag();
        channel.basicAck(tag, false);
        channel.basicAck(tag, false);
        assertThat(reasonOf(channel)).isEqualTo("406 PRECONDITION_FAILED - unknown delivery tag 1");
        channel = connection.createChannel();
        channel.basicAck(7, true);
        assertThat(reasonOf(channel)).isEqualTo("406 PRECONDITION_FAILED - unknown delivery tag 7");
    }

    @Test
    void unimplementedFeaturesCloseTheConnection() throws Exception {
        assertClosesConnection(
                () -> channel.basicQos(1, 0, false), "540 NOT_IMPLEMENTED - prefetch_size!=0 (1)");
        assertClosesConnection(
                () -> channel.basicRecover(false), "540 NOT_IMPLEMENTED - requeue=false");
        channel.basicPublish("", "q", false, true, null, new byte[0]);
        assertThat(reasonOf(channel)).isEqualTo("540 NOT_IMPLEMENTED - immediate=true");
    }

    @Test
    void conflictingModesAndConsumerTagsAreRejected() throws Exception {
        channel.confirmSelect();
        assertClosesChannel(
                () -> channel.txSelect(),
                "406 PRECONDITION_FAILED - cannot switch from confirm to tx mode");
        channel.txSelect();
        assertClosesChannel(
                () -> channel.confirmSelect(),
                "406 PRECONDITION_FAILED - cannot switch from tx to confirm mode");
        assertClosesChannel(
                () -> channel.txCommit(), "406 PRECONDITION_FAILED - channel is not transactional");
        channel.queueDeclare("q", true, false, false, null);
        channel.basicConsume("q", false, "tag", false, true, null, (t, d) -> {}, t -> {});
        Channel second = connection.createChannel();
        assertThatThrownBy(() -> second.basicConsume("q", (t, d) -> {}, t -> {}))
                .satisfies(
                        thrown ->
                                assertThat(reply(thrown))
                                        .isEqualTo(
                                                "403 ACCESS_REFUSED - queue 'q' in vhost '/' in"
                                                        + " exclusive use"));
        assertClosesConnection(
                () -> channel.basicConsume("q", false, "tag", (t, d) -> {}, t -> {}),
                "530 NOT_ALLOWED - attempt to reuse consumer tag 'tag'");
    }

    @Test
    void aTransactionThatIsTooLargeClosesItsChannel() throws Exception {
        channel.queueDeclare("q", true, false, false, null);
        channel.txSelect();
        byte[] body = new byte[AmqpFixture.MESSAGE_MAX_BYTES];
        int max = AmqpFixture.TRANSACTION_MAX_BYTES / body.length;
        for (int i = 0; i < max; i++) {
            channel.basicPublish("", "q", null, body);
        }
        channel.basicPublish("", "q", null, body);
        assertThat(reasonOf(channel))
                .isEqualTo(
                        "406 PRECONDITION_FAILED - transaction exceeds the limit of 65536 messages or"
                                + " 4194304 bytes");
        channel = connection.createChannel();
        assertThat(channel.queueDeclarePassive("q").getMessageCount()).isZero();
    }

    @Test
    void headersCountTowardTheTransactionLimit() throws Exception {
        channel.queueDeclare("q", true, false, false, null);
        channel.txSelect();
        var headers =
                new AMQP.BasicProperties.Builder()
                        .headers(Map.of("h", "x".repeat(100_000)))
                        .build();
        for (int i = 0; i <= 1 + AmqpFixture.TRANSACTION_MAX_BYTES / 100_000; i++) {
            channel.basicPublish("", "q", headers, new byte[0]);
        }
        assertThat(reasonOf(channel)).contains("transaction exceeds the limit of");
    }

    @Test
    void invalidPropertiesAreRejected() throws Exception {
        channel.queueDeclare("q", true, false, false, null);
        channel.basicPublish(
                "", "q", new AMQP.BasicProperties.Builder().userId("boss").build(), new byte[0]);
        assertThat(reasonOf(channel))
                .isEqualTo(
                        "406 PRECONDITION_FAILED - user_id property set to 'boss' but authenticated"
                                + " user was 'guest'");
        channel = connection.createChannel();
        channel.basicPublish(
                "", "q", new AMQP.BasicProperties.Builder().expiration("-1").build(), new byte[0]);
        assertThat(reasonOf(channel)).startsWith("406 PRECONDITION_FAILED - invalid expiration");
    }

    @Test
    void publishWithAStaleFencingTokenIsRejected() throws Exception {
        channel.queueDeclare("q", true, false, false, null);
        channel.confirmSelect();
        channel.basicPublish("", "q", fenced("held:7"), new byte[0]);
        assertThat(channel.waitForConfirms(60_000)).isTrue();
        channel.basicPublish("", "q", fenced("held:6"), new byte[0]);
        assertThat(reasonOf(channel))
                .isEqualTo("406 PRECONDITION_FAILED - lock 'held' is no longer held with token 6");
        channel = connection.createChannel();
        channel.basicPublish("", "q", fenced("held"), new byte[0]);
        assertThat(reasonOf(channel)).contains("expected LOCK:TOKEN");
    }

    private static AMQP.BasicProperties fenced(String fence) {
        return new AMQP.BasicProperties.Builder().headers(Map.of("x-fence", fence)).build();
    }

    @Test
    void wrongVhostOrLoginIsRejected() throws Exception {
        var factory = fixture.factory();
        factory.setVirtualHost("none");
        assertThatThrownBy(factory::newConnection)
                .satisfies(
                        thrown ->
                                assertThat(reply(thrown))
                                        .isEqualTo("530 NOT_ALLOWED - vhost none not found"));
        var wrong = fixture.factory();
        wrong.setPassword("wrong");
        assertThatThrownBy(wrong::newConnection)
                .isInstanceOf(AuthenticationFailureException.class)
                .hasMessageContaining("ACCESS_REFUSED - Login was refused");
    }

    @Test
    void methodsThatObservePublishesWaitForThem() throws Exception {
        channel.queueDeclare("q", true, false, false, null);
        messaging.holdPublishes();
        channel.basicPublish("", "q", null, new byte[1]);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> messaging.heldPublishes() == 1);
        var response =
                java.util.concurrent.CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return channel.messageCount("q");
                            } catch (java.io.IOException e) {
                                throw new java.io.UncheckedIOException(e);
                            }
                        });
        // Another channel does not wait.
        try (Channel other = connection.createChannel()) {
            assertThat(other.messageCount("q")).isZero();
        }
        assertThat(response).isNotDone();
        messaging.releasePublishes();
        assertThat(response.get(60, java.util.concurrent.TimeUnit.SECONDS)).isEqualTo(1);
    }

    @Test
    void anOperatorClosesAConnection() throws Exception {
        var client = messaging.clients().connections().iterator().next();
        assertThat(client.info().user()).isEqualTo("guest");
        assertThat(client.info().name()).contains(" -> 127.0.0.1:" + fixture.head.port());
        assertThat(client.channels()).hasSize(1);
        client.close("enough");
        assertThat(reasonOf(channel)).isEqualTo("320 CONNECTION_FORCED - enough");
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> messaging.clients().connections().isEmpty());
    }
}
