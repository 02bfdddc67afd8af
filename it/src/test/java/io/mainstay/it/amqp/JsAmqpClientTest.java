package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.NodeJsProgram;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Tests the unmodified npm package `amqplib`.
@AmqpTest
class JsAmqpClientTest {

    @TempDir Path directory;

    @Test
    void clientPublishesConsumesAndReceivesErrors(BrokerFixture broker) throws Exception {
        NodeJsProgram js = NodeJsProgram.install(ExamplePaths.jsAmqpClient(), directory);
        Path log = directory.resolve("client.log");
        Process client = js.run(log, "client.js", broker.host(), Integer.toString(broker.port()));
        try {
            assertThat(client.waitFor(2, TimeUnit.MINUTES)).as("it ends").isTrue();
            assertThat(Files.readAllLines(log))
                    .containsExactly(
                            "ok publishWithConfirms",
                            "ok aFullQueueNacks",
                            "ok consumeAckAndNack",
                            "ok prefetchBoundsWhatIsOut",
                            "ok exchangesRoute",
                            "ok whatNobodyTakesReturns",
                            "ok headersOfEveryTypeComeBack",
                            "ok anErrorClosesTheChannelOnly",
                            "done");
        } finally {
            client.destroyForcibly();
        }
    }
}
