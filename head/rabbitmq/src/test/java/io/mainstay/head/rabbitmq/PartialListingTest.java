package io.mainstay.head.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.messaging.api.ClientConnections.Listing;

import org.junit.jupiter.api.Test;

import java.util.List;

class PartialListingTest {
    @Test
    void onlyANodeThatIsDownMayBeMissing() throws Exception {
        assertThat(
                        RabbitConnectionCalls.requireComplete(
                                new Listing(List.of(), List.of("n2"), true)))
                .isEmpty();
        assertThatThrownBy(
                        () ->
                                RabbitConnectionCalls.requireComplete(
                                        new Listing(List.of(), List.of("n2"), false)))
                .isInstanceOf(ManagementApiException.class)
                .hasMessageContaining("n2");
    }
}
