package io.mainstay.head.amqp10.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.messaging.client.ClientException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/// Tests the addresses of links and messages.
class NodeAddressTest {

    @ParameterizedTest
    @ValueSource(strings = {"orders", "a/b", "a b+c", "100%", "größe"})
    void anyNameSurvivesFormattingAndParsing(String name) throws Exception {
        assertThat(NodeAddress.parse(NodeAddress.format("", name), null))
                .isEqualTo(new NodeAddress.Queue(name));
        assertThat(NodeAddress.parse(NodeAddress.format(name, name), null))
                .isEqualTo(new NodeAddress.Exchange(name, name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "queue://a", "topic://a", "temp-queue://a", "topic://"})
    void jmsNameSurvivesFormattingAndParsing(String name) throws Exception {
        for (JmsNodeType type : List.of(JmsNodeType.QUEUE, JmsNodeType.TOPIC)) {
            assertThat(NodeAddress.parse(NodeAddress.formatJms(type.destination(name)), type))
                    .isEqualTo(new NodeAddress.Jms(type.destination(name)));
        }
    }

    @Test
    void plusIsNotASpaceAndTheKeyIsOptional() throws Exception {
        assertThat(NodeAddress.parse("/exchanges/a+b", null))
                .isEqualTo(new NodeAddress.Exchange("a+b", ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/queues/",
                "/queues/a/b",
                "/exchanges//k",
                "/exchanges/e/k/x",
                "/queue/a",
                "/queues/%zz"
            })
    void malformedAddressIsRejected(String text) {
        assertThatThrownBy(() -> NodeAddress.parse(text, null)).isInstanceOf(ClientException.class);
    }

    @Test
    void lengthIsLimitedInBytesAfterDecoding() throws Exception {
        assertThat(NodeAddress.parse("/queues/" + "%41".repeat(255), null).routingKey())
                .hasSize(255);
        assertThatThrownBy(() -> NodeAddress.parse("/queues/" + "é".repeat(128), null))
                .isInstanceOf(ClientException.class);
    }
}
