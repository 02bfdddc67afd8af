package io.mainstay.head.stomp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the mapping of the `destination` header to exchanges and keys.
class StompDestinationTest {

    @ParameterizedTest
    @CsvSource({
        "orders, QUEUE, '', orders",
        "/queue/a%2Fb, QUEUE, '', a/b",
        "/amq/queue/orders, EXISTING_QUEUE, '', orders",
        "/topic/a/b, TOPIC, amq.topic, a/b",
        "/topic/prices.>, TOPIC, amq.topic, prices.#",
        "/topic/prices>, TOPIC, amq.topic, prices>",
        "/exchange/a%2Fb/c/d, EXCHANGE, a/b, c/d",
        "/exchange/events, EXCHANGE, events, ''",
        "/exchange/events/a.>, EXCHANGE, events, a.>"
    })
    void destinationNamesAnExchangeAndABindingKey(
            String text, StompDestination.Kind kind, String exchange, String key) throws Exception {
        StompDestination destination = StompDestination.parse(text);

        assertThat(destination.kind()).isEqualTo(kind);
        assertThat(destination.exchange()).isEqualTo(exchange);
        assertThat(destination.bindingKey()).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({
        "'', INVALID",
        "/queue/, INVALID",
        "/unknown/a, INVALID",
        "/exchange//key, INVALID",
        "/topic/a/*, INVALID",
        "/topic/**/b, INVALID",
        "'/queue/a,/queue/b', UNSUPPORTED",
        "/queue/a?consumer.exclusive=true, UNSUPPORTED",
        "/topic/ActiveMQ.Advisory.Connection, UNSUPPORTED"
    })
    void otherSyntaxIsRejected(String text, ClientErrors.Kind kind) {
        assertThatExceptionOfType(ClientException.class)
                .isThrownBy(() -> StompDestination.parse(text).bindingKey())
                .satisfies(error -> assertThat(error.kind()).isEqualTo(kind));
    }
}
