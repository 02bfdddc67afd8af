package io.mainstay.head.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;

class RabbitAuditLogTest {

    @Test
    void topicPermissionChangesAreAudited(@TempDir Path directory) throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("audit");
        ListAppender<ILoggingEvent> audit = new ListAppender<>();
        audit.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(audit);
        try (RabbitFixture node = new RabbitFixture(directory)) {
            String path = "/api/topic-permissions/%2F/guest";
            String body = "{\"exchange\":\"amq.topic\",\"write\":\".*\",\"read\":\".*\"}";
            assertThat(node.put(path, body).status()).isEqualTo(201);
            assertThat(node.delete(path).status()).isEqualTo(204);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(audit);
        }
        assertThat(audit.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("topic permissions of guest"))
                .hasSize(2);
    }
}
