package io.mainstay.it.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.amqp.AmqpException;
import com.rabbitmq.client.amqp.Connection;
import com.rabbitmq.client.amqp.Consumer;
import com.rabbitmq.client.amqp.ConsumerBuilder;
import com.rabbitmq.client.amqp.Management;
import com.rabbitmq.client.amqp.Message;
import com.rabbitmq.client.amqp.Publisher;
import com.rabbitmq.client.amqp.Publisher.Status;
import com.rabbitmq.client.amqp.Resource;

import jakarta.jms.JMSContext;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.client.AmqpClient;
import org.springframework.amqp.client.SingleAmqpConnectionFactory;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// What stock AMQP 1.0 clients observe at both RabbitMQ 4 and a node.
abstract class RabbitMqClientCases extends RabbitMqConsumerCases {

    @Test
    void wrongPasswordAndUnknownVhostAreRefused() {
        assertThatThrownBy(() -> connect("wrong", "/"))
                .isInstanceOf(AmqpException.AmqpSecurityException.class);
        assertThatThrownBy(() -> connect("guest", "nowhere")).isInstanceOf(AmqpException.class);
    }

    @Test
    void queuesAreDeclaredInspectedPurgedAndDeleted() throws Exception {
        name += " a/b+ü%";
        Management.QueueInfo info =
                management.queue(name).maxLength(5).type(Management.QueueType.QUORUM).declare();
        assertThat(info.name()).isEqualTo(name);
        assertThat(info.type()).isEqualTo(Management.QueueType.QUORUM);
        assertThat(info.arguments()).containsEntry("x-max-length", 5L);
        assertThat(info.members()).contains(info.leader());
        assertThatThrownBy(() -> management.queue(name).declare()).hasMessageContaining("409");
        assertThatThrownBy(() -> management.queue("amq.mine").declare())
                .hasMessageContaining("403");
        send(publisher(name), "one");
        awaitReady(1);
        assertThat(management.queuePurge(name).messageCount()).isEqualTo(1);
        management.queueDelete(name);
        management.queueDelete(name);
        assertThatThrownBy(() -> management.queueInfo(name))
                .isInstanceOf(AmqpException.AmqpEntityDoesNotExistException.class);
    }

    @Test
    void bindingsWithAndWithoutArgumentsRouteUntilTheyAreRemoved() throws Exception {
        declare();
        management.exchange(name).type(Management.ExchangeType.TOPIC).declare();
        Publisher publisher = connection.publisherBuilder().exchange(name).key("a b&c.d").build();
        for (Map<String, Object> arguments :
                List.<Map<String, Object>>of(Map.of(), Map.of("k", "v"))) {
            management
                    .binding()
                    .sourceExchange(name)
                    .destinationQueue(name)
                    .key("a b&c.*")
                    .arguments(arguments)
                    .bind();
            assertThat(send(publisher, "routed")).isEqualTo(Status.ACCEPTED);
            management
                    .unbind()
                    .sourceExchange(name)
                    .destinationQueue(name)
                    .key("a b&c.*")
                    .arguments(arguments)
                    .unbind();
            assertThat(send(publisher, "unroutable")).isEqualTo(Status.RELEASED);
        }
        consumer(name).build();
        Message message = next().message();
        assertThat(message.annotation("x-exchange")).isEqualTo(name);
        assertThat(message.annotation("x-routing-key")).isEqualTo("a b&c.d");
        management.exchangeDelete(name);
    }

    @Test
    void linksToMissingNodesAreRefused() {
        assertThatThrownBy(() -> publisher(name))
                .isInstanceOf(AmqpException.AmqpEntityDoesNotExistException.class);
        assertThatThrownBy(() -> consumer(name).build())
                .isInstanceOf(AmqpException.AmqpEntityDoesNotExistException.class);
        assertThatThrownBy(() -> connection.publisherBuilder().exchange(name).build())
                .isInstanceOf(AmqpException.AmqpEntityDoesNotExistException.class);
    }

    @Test
    void anonymousPublisherGetsAnOutcomeForEachAddress() throws Exception {
        Publisher publisher = connection.publisherBuilder().build();
        Supplier<Message> toQueue =
                () -> publisher.message(new byte[1]).toAddress().queue(name).message();
        assertThat(send(publisher, toQueue.get())).isEqualTo(Status.RELEASED);
        assertThat(
                        send(
                                publisher,
                                publisher
                                        .message(new byte[1])
                                        .toAddress()
                                        .exchange(name)
                                        .message()))
                .isEqualTo(Status.REJECTED);
        management.queue(name).maxLength(1).overflowStrategy("reject-publish").declare();
        assertThat(send(publisher, toQueue.get())).isEqualTo(Status.ACCEPTED);
        assertThat(send(publisher, toQueue.get())).isEqualTo(Status.REJECTED);
    }

    @Test
    void largeMessageKeepsItsBodyAndTypes() throws Exception {
        Publisher publisher = declare();
        byte[] body = new byte[1 << 20];
        new Random(1).nextBytes(body);
        UUID id = UUID.randomUUID();
        send(
                publisher,
                publisher
                        .message(body)
                        .messageId(id)
                        .correlationId(7L)
                        .subject("s")
                        .creationTime(1234)
                        .userId("guest".getBytes(UTF_8))
                        .groupId("g")
                        .priority((byte) 7)
                        .property("id", id)
                        .property("c", 'c')
                        .annotation("x-list", List.of(1, "a")));
        consumer(name).build();
        Message message = next().message();
        assertThat(message.body()).isEqualTo(body);
        assertThat(
                        List.<Object>of(
                                message.messageId(),
                                message.correlationIdAsLong(),
                                message.subject(),
                                message.creationTime(),
                                message.groupId(),
                                message.priority(),
                                message.property("id"),
                                message.property("c"),
                                message.annotation("x-list"),
                                message.durable()))
                .containsExactly(id, 7L, "s", 1234L, "g", (byte) 7, id, 'c', List.of(1, "a"), true);
    }

    @Test
    void moreMessagesThanOneGrantOfCreditArriveInOrder() throws Exception {
        Publisher publisher = declare();
        consumer(name).build();
        for (int i = 0; i < 1500; i++) {
            publisher.publish(publisher.message(Integer.toString(i).getBytes(UTF_8)), _ -> {});
        }
        for (int i = 0; i < 1500; i++) {
            Arrival arrival = next();
            assertThat(arrival.text()).isEqualTo(Integer.toString(i));
            arrival.context().accept();
        }
    }

    @Test
    void creditLimitsDeliveriesAndClosingRequeuesThem() throws Exception {
        Publisher publisher = declare();
        for (int i = 0; i < 3; i++) {
            send(publisher, "m" + i);
        }
        Consumer consumer = consumer(name).initialCredits(1).build();
        next().context().accept();
        assertThat(next().text()).isEqualTo("m1");
        assertThat(management.queueInfo(name).messageCount()).isEqualTo(1);
        consumer.close();
        awaitReady(2);
    }

    @Test
    void pausedConsumerLeavesMessagesInTheQueue() throws Exception {
        Publisher publisher = declare();
        Consumer consumer = consumer(name).build();
        consumer.pause();
        send(publisher, "waits");
        assertThat(management.queueInfo(name).messageCount()).isEqualTo(1);
        consumer.unpause();
        assertThat(next().text()).isEqualTo("waits");
    }

    @Test
    void releasedIsRedeliveredAndRejectedIsDeadLettered() throws Exception {
        management.queue(name + "-dead").declare();
        management
                .queue(name)
                .deadLetterExchange("")
                .deadLetterRoutingKey(name + "-dead")
                .declare();
        send(publisher(name), "fails");
        consumer(name).build();
        consumer(name + "-dead").build();
        Arrival first = next();
        assertThat(first.message().firstAcquirer()).isTrue();
        first.context().requeue();
        Arrival second = next();
        assertThat(second.message().firstAcquirer()).isFalse();
        assertThat(second.message().deliveryCount()).isZero();
        second.context().discard();
        Message dead = next().message();
        assertThat(dead.annotation("x-first-death-reason")).isEqualTo("rejected");
        assertThat(((Object[]) dead.annotation("x-opt-deaths"))[0].toString())
                .contains("queue=" + name, "reason=rejected", "count=1");
    }

    @Test
    void consumerWithTheHigherPriorityIsServedFirst() throws Exception {
        Publisher publisher = declare();
        consumer(name).priority(1).messageHandler((_, _) -> {}).build();
        consumer(name).priority(5).build();
        management.queueInfo(name);
        for (int i = 0; i < 3; i++) {
            send(publisher, "m" + i);
            assertThat(next().text()).isEqualTo("m" + i);
        }
    }

    @Test
    void deletingAQueueClosesItsConsumers() throws Exception {
        declare();
        CompletableFuture<Throwable> closed = new CompletableFuture<>();
        consumer(name)
                .listeners(
                        context -> {
                            if (context.currentState() == Resource.State.CLOSED) {
                                closed.complete(context.failureCause());
                            }
                        })
                .build();
        management.queueDelete(name);
        assertThat(closed.get(DEADLINE.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(AmqpException.AmqpEntityDoesNotExistException.class);
    }

    @Test
    void streamsAreReadFromAnOffsetOrATime() throws Exception {
        management.queue(name).type(Management.QueueType.STREAM).declare();
        Publisher publisher = publisher(name);
        for (int i = 0; i < 3; i++) {
            send(publisher, "m" + i);
        }
        assertThat(
                        firstOffset(
                                stream ->
                                        stream.offset(
                                                ConsumerBuilder.StreamOffsetSpecification.FIRST)))
                .isZero();
        assertThat(firstOffset(stream -> stream.offset(2))).isEqualTo(2);
        assertThat(firstOffset(stream -> stream.offset(Instant.now().minusSeconds(3600)))).isZero();
    }

    private long firstOffset(UnaryOperator<ConsumerBuilder.StreamOptions> start) throws Exception {
        arrivals = new LinkedBlockingQueue<>();
        try (Consumer _ = start.apply(consumer(name).stream()).builder().build()) {
            return ((Number) next().message().annotation("x-stream-offset")).longValue();
        }
    }

    @Test
    void requestsGetResponses() throws Exception {
        declare();
        try (Connection other = connect("guest", "/")) {
            other.responderBuilder()
                    .requestQueue(name)
                    .handler((context, request) -> context.message(request.body()))
                    .build();
            var requester =
                    connection.requesterBuilder().requestAddress().queue(name).requester().build();
            assertThat(
                            requester
                                    .publish(requester.message(new byte[] {7}))
                                    .get(DEADLINE.toSeconds(), TimeUnit.SECONDS)
                                    .body())
                    .containsExactly(7);
        }
    }

    @Test
    void messagesCrossToAmqp091AndBack() throws Exception {
        Publisher publisher = declare();
        UUID id = UUID.randomUUID();
        send(
                publisher,
                publisher
                        .message("there".getBytes(UTF_8))
                        .messageId(id)
                        .contentType("text/plain")
                        .property("n", 5)
                        .annotation("x-a", "b")
                        .replyToAddress()
                        .queue(name)
                        .message());
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port());
        try (var older = factory.newConnection()) {
            Channel channel = older.createChannel();
            GetResponse got = channel.basicGet(name, true);
            assertThat(got.getBody()).asString(UTF_8).isEqualTo("there");
            assertThat(got.getProps().getMessageId()).isEqualTo("urn:uuid:" + id);
            assertThat(got.getProps().getHeaders()).containsEntry("n", 5).containsKey("x-a");
            channel.basicPublish(
                    "",
                    got.getProps().getReplyTo(),
                    new AMQP.BasicProperties.Builder()
                            .correlationId(got.getProps().getMessageId())
                            .replyTo("a b")
                            .headers(Map.of("n", 6L, "x-c", true))
                            .build(),
                    "back".getBytes(UTF_8));
        }
        consumer(name).build();
        Arrival back = next();
        assertThat(
                        List.of(
                                back.text(),
                                back.message().correlationId(),
                                back.message().replyTo(),
                                back.message().property("n"),
                                back.message().annotation("x-c")))
                .containsExactly("back", id, "/queues/a%20b", 6L, true);
    }

    @Test
    void springAmqpClientSendsAndReceives() throws Exception {
        declare();
        SingleAmqpConnectionFactory factory =
                new SingleAmqpConnectionFactory().setHost("127.0.0.1").setPort(port());
        try {
            AmqpClient client = AmqpClient.create(factory);
            for (int i = 0; i < 3; i++) {
                assertThat(
                                client.to("/queues/" + name)
                                        .body("m" + i)
                                        .header("n", i)
                                        .send()
                                        .get(DEADLINE.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            }
            for (int i = 0; i < 3; i++) {
                var message =
                        client.from("/queues/" + name)
                                .receive()
                                .get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
                assertThat(message.getBody()).asString(UTF_8).isEqualTo("m" + i);
                assertThat(message.getMessageProperties().getHeaders()).containsEntry("n", i);
            }
        } finally {
            factory.destroy();
        }
    }

    @Test
    void qpidJmsUsesRabbitMqAddresses() {
        declare();
        try (JMSContext context =
                new JmsConnectionFactory("guest", "guest", "amqp://127.0.0.1:" + port())
                        .createContext()) {
            var queue = context.createQueue("/queues/" + name);
            context.createProducer()
                    .send(queue, "text")
                    .send(queue, Map.<String, Object>of("c", 'c'));
            var consumer = context.createConsumer(queue);
            assertThat(consumer.receiveBody(String.class, DEADLINE.toMillis())).isEqualTo("text");
            assertThat((Object) consumer.receiveBody(Map.class, DEADLINE.toMillis()))
                    .isEqualTo(Map.of("c", 'c'));
            assertThat(consumer.receiveNoWait()).isNull();
        }
    }
}
