package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.EmbeddedNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

class RacingDeclarationsTest {
    @Test
    void aDeclarationSucceedsWhileOthersDeleteTheQueue(@TempDir Path home) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home);
                ExecutorService thread = Executors.newSingleThreadExecutor()) {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost(node.address());
            factory.setPort(node.amqpPort());
            try (Connection declaring = factory.newConnection();
                    Connection deleting = factory.newConnection()) {
                Channel declarer = declaring.createChannel();
                Channel deleter = deleting.createChannel();
                Future<?> declarations =
                        thread.submit(
                                () -> {
                                    for (int i = 0; i < 300; i++) {
                                        assertThat(
                                                        declarer.queueDeclare(
                                                                        "race", true, false, false,
                                                                        null)
                                                                .getQueue())
                                                .isEqualTo("race");
                                    }
                                    return null;
                                });
                while (!declarations.isDone()) {
                    deleter.queueDelete("race");
                }
                declarations.get();
            }
        }
    }
}
