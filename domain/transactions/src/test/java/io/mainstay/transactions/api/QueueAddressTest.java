package io.mainstay.transactions.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class QueueAddressTest {

    @Test
    void namesAnExchangeOrAQueue() {
        assertThat(QueueAddress.parse("queue://orders/new.eu?vhost=shop"))
                .isEqualTo(new QueueAddress("shop", "orders", "new.eu"));
        assertThat(QueueAddress.parse("queue:///notify"))
                .isEqualTo(new QueueAddress("/", "", "notify"));
        assertThat(QueueAddress.parse("queue://a%2Fb/c+d/%C3%A9?vhost=%2F"))
                .isEqualTo(new QueueAddress("/", "a/b", "c+d/é"));
    }

    @Test
    void errorShowsTheExpectedFormat() {
        for (String wrong : new String[] {"queue://orders", "queue://orders/new?host=shop"}) {
            assertThatThrownBy(() -> QueueAddress.parse(wrong))
                    .hasMessageContaining("queue://exchange/routing-key?vhost=name");
        }
        assertThatThrownBy(() -> QueueAddress.parse("queue:///%zz"))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
