package io.mainstay.it.stomp;

import io.mainstay.it.amqp.differential.ReferenceRabbitMq;
import io.mainstay.it.amqp.differential.ReferenceRabbitMq.Plugin;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/// Shows that the shared cases describe RabbitMQ's behaviour.
@LongTest
class StompOnRabbitMqTest extends StompCases {
    @AutoClose private static ReferenceRabbitMq rabbit;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        rabbit = ReferenceRabbitMq.startVersion4(home, Plugin.STOMP, Plugin.WEB_STOMP);
    }

    @Override
    int port() {
        return rabbit.port(Plugin.STOMP);
    }

    @Override
    int webSocketPort() {
        return rabbit.port(Plugin.WEB_STOMP);
    }
}
