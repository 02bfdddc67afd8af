package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AccessLogTest {

    @Test
    void logsOneLinePerRequestWhenEnabled() {
        Logger log = (Logger) LoggerFactory.getLogger("gateway.access");
        ListAppender<ILoggingEvent> told = new ListAppender<>();
        told.start();
        log.addAppender(told);
        try {
            new AccessLog(false).log("10.0.0.1", "GET", "/a", 200, 1_500_000, "a", "10.0.0.7:80");
            new AccessLog(true).log("10.0.0.1", "GET", "/b", 404, 1_500_000, "", "");
            new AccessLog(true).log("10.0.0.1", "PUT", "/c", 201, 2_000, "c", "10.0.0.7:80");
        } finally {
            log.detachAppender(told);
        }
        assertThat(told.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "10.0.0.1 GET /b 404 1500 us - -",
                        "10.0.0.1 PUT /c 201 2 us c 10.0.0.7:80");
    }
}
