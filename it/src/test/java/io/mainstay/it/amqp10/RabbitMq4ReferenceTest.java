package io.mainstay.it.amqp10;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.it.amqp.differential.ReferenceRabbitMq;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/// Checks that the shared cases describe what RabbitMQ 4 does.
@LongTest
class RabbitMq4ReferenceTest extends RabbitMqClientCases {

    private static ReferenceRabbitMq broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = ReferenceRabbitMq.startVersion4(directory);
        assumeTrue(broker.majorVersion() >= 4, "RABBITMQ_PROGRAM is not RabbitMQ 4");
    }

    @AfterAll
    static void stop() throws IOException {
        if (broker != null) {
            broker.close();
        }
    }

    @Override
    int port() {
        return broker.amqpPort();
    }
}
