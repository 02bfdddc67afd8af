package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.stomp.RawStompClient;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Checks that the console names the protocol of a messaging connection.
@LongTest
@Tag("console")
class ConsoleProtocolsTest {
    @Test
    void connectionIsListedWithItsProtocol(@TempDir Path home) throws Exception {
        try (HeadlessBrowser browser = HeadlessBrowser.open();
                EmbeddedNode node = EmbeddedNode.start(home);
                RawStompClient client = new RawStompClient(node.port("stomp"))) {
            client.connect("");
            browser.navigate(node.httpUrl() + "/#/connections/amqp");
            browser.awaitText("tbody", "STOMP 1.2");
            assertThat(browser.errors()).isEmpty();
        }
    }
}
