package io.mainstay.it.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.amqp.AmqpException;
import com.rabbitmq.client.amqp.Consumer;
import com.rabbitmq.client.amqp.ConsumerBuilder;
import com.rabbitmq.client.amqp.Management;
import com.rabbitmq.client.amqp.Message;
import com.rabbitmq.client.amqp.Publisher;
import com.rabbitmq.client.amqp.Publisher.Status;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;

/// Outcomes, stream filters and addresses, which behave alike at RabbitMQ 4.2 and at a node.
abstract class RabbitMqConsumerCases extends RabbitMqClientFixture {

    @Test
    void outcomesAnnotateRedeliveriesAndDeadLetters() throws Exception {
        management.queue(name + "-dead").declare();
        management
                .queue(name)
                .type(Management.QueueType.QUORUM)
                .deadLetterExchange("")
                .deadLetterRoutingKey(name + "-dead")
                .declare();
        Publisher publisher = publisher(name);
        send(publisher, publisher.message(new byte[1]).annotation("x-step", "sent"));
        consumer(name).build();
        consumer(name + "-dead").build();
        next().context().requeue();
        next().context().requeue(Map.of("x-step", "retried", "x-hosts", new String[] {"a", "b"}));
        Arrival third = next();
        assertThat(third.message().annotation("x-step")).isEqualTo("retried");
        assertThat(third.message().annotation("x-delivery-count")).isEqualTo(2L);
        assertThat(third.message().deliveryCount()).isZero();
        third.context().discard(Map.of("x-step", Map.of("failed", List.of(1))));
        Message dead = next().message();
        assertThat(dead.annotation("x-step")).isEqualTo(Map.of("failed", List.of(1)));
        assertThat((String[]) dead.annotation("x-hosts")).containsExactly("a", "b");
        assertThat(dead.deliveryCount()).isEqualTo(1);
    }

    @Test
    void messageToADeletedExchangeIsReleased() throws Exception {
        management.exchange(name).declare();
        Publisher publisher = connection.publisherBuilder().exchange(name).build();
        management.exchangeDelete(name);
        assertThat(send(publisher, "late")).isEqualTo(Status.RELEASED);
    }

    private void fillStream() throws Exception {
        management.queue(name).type(Management.QueueType.STREAM).declare();
        Publisher publisher = publisher(name);
        for (int n = 0; n < 6; n++) {
            Message message =
                    publisher
                            .message(("" + n).getBytes(UTF_8))
                            .subject("order-" + n)
                            .messageId((long) n)
                            .creationTime(1000 + n)
                            .priority((byte) n)
                            .property("n", n)
                            .property("raw id", new byte[] {(byte) n});
            send(
                    publisher,
                    n == 1
                            ? message
                            : message.annotation("x-stream-filter-value", n == 3 ? "" : "v" + n));
        }
    }

    /// Checks the first messages that a consumer receives, one digit for each.
    private void expectFiltered(String digits, UnaryOperator<ConsumerBuilder.StreamOptions> filter)
            throws Exception {
        arrivals = new LinkedBlockingQueue<>();
        try (Consumer _ =
                filter.apply(consumer(name).initialCredits(1).stream().offset(0))
                        .builder()
                        .build()) {
            for (int i = 0; i < digits.length(); i++) {
                Arrival arrival = next();
                assertThat(arrival.text()).isEqualTo(digits.substring(i, i + 1));
                arrival.context().accept();
            }
        }
    }

    @Test
    void streamsAreFilteredByValuesAndProperties() throws Exception {
        fillStream();
        expectFiltered("25", stream -> stream.filterValues("v2", "v5"));
        expectFiltered("134", stream -> stream.filterValues("v4").filterMatchUnfiltered(true));
        expectFiltered("3", stream -> stream.filter().subject("&s:-3").messageId(3).stream());
        expectFiltered("4", stream -> stream.filter().subject("&p:ord").property("n", 4).stream());
        expectFiltered("5", stream -> stream.filter().creationTime(1005).stream());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    135 | n % 2 != 0 AND p.creation_time < UTC()
                    5   | a.n / 2 = 2.5
                    25  | properties.message_id IN (2, 5)
                    45  | p.subject > "order-3" AND p.subject LIKE 'order-_'
                    3   | [raw id] = 0x03
                    01  | n <> 'text' OR n = 5
                    01  | NOT (n > 'text') OR n = 5
                    5   | n / 0 > 0 OR n <> missing OR h.priority = 5
                    """)
    void streamsAreFilteredBySql(String digits, String sql) throws Exception {
        fillStream();
        expectFiltered(digits, stream -> stream.filter().sql(sql).stream());
    }

    @Test
    void invalidSqlFailsTheConsumer() throws Exception {
        fillStream();
        for (String sql : List.of("n =", "p.unknown = 1", "footer.a = 1")) {
            assertThatThrownBy(
                            () -> expectFiltered("", stream -> stream.filter().sql(sql).stream()))
                    .isInstanceOf(AmqpException.class);
        }
    }

    @Test
    void directReplyAddressExistsWhileItsRequesterDoes() throws Exception {
        declare();
        consumer(name).build();
        var requester =
                connection.requesterBuilder().requestAddress().queue(name).requester().build();
        var _ = requester.publish(requester.message(new byte[1]));
        String queue =
                URLDecoder.decode(next().message().replyTo(), UTF_8).substring("/queues/".length());
        assertThat(queue).startsWith("amq.rabbitmq.reply-to.");
        assertThat(management.queueInfo(queue).consumerCount()).isEqualTo(1);
        requester.close();
        assertThatThrownBy(() -> management.queueInfo(queue))
                .isInstanceOf(AmqpException.AmqpEntityDoesNotExistException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "/queue/N, /amq/queue/N",
        "/queue/N, /queue",
        "/topic/N.#, /exchange/amq.topic/N.a",
        "/exchange/amq.direct/N, /exchange/amq.direct"
    })
    void deprecatedAddressesWork(String source, String target) throws Exception {
        try (var jms =
                new JmsConnectionFactory("guest", "guest", "amqp://127.0.0.1:" + port())
                        .createConnection()) {
            jms.start();
            var session = jms.createSession();
            var consumer = session.createConsumer(session.createQueue(source.replace("N", name)));
            var message = session.createTextMessage("text");
            message.setJMSType(name);
            session.createProducer(session.createQueue(target.replace("N", name))).send(message);
            assertThat(consumer.receive(DEADLINE.toMillis()).getBody(String.class))
                    .isEqualTo("text");
        }
    }
}
