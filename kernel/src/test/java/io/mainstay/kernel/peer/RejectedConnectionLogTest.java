package io.mainstay.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

class RejectedConnectionLogTest {

    private static final String EARLY = "was rejected: the receiving node is not ready yet";

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Logger log = (Logger) LoggerFactory.getLogger(RejectedConnectionLog.class);
    private final Caller loop = new Caller("127.0.0.1", 1);
    private final RejectedConnectionLog rejectionLog = new RejectedConnectionLog(loop.eventLoop());

    /// A channel with a fake remote address.
    private static final class Caller extends EmbeddedChannel {

        private final SocketAddress from;

        Caller(String host, int port) {
            from = new InetSocketAddress(host, port);
        }

        @Override
        protected SocketAddress remoteAddress0() {
            return from;
        }
    }

    @BeforeEach
    void attachAppender() {
        logged.start();
        // A concurrently running simulation turns the root logger off.
        log.setLevel(ch.qos.logback.classic.Level.INFO);
        log.addAppender(logged);
        log.setAdditive(false);
    }

    @AfterEach
    void detachAppender() {
        log.setLevel(null);
        log.detachAppender(logged);
        log.setAdditive(true);
    }

    private void call(String host, int port, String reason) {
        Caller caller = new Caller(host, port);
        rejectionLog.log(Level.WARN, caller, reason);
        caller.close();
    }

    private List<String> lines() {
        return logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void repeatedRejectionIsLoggedOnceAMinute() {
        for (int port = 1; port <= 20; port++) {
            call("127.0.0.1", port, EARLY);
        }
        call("127.0.0.2", 1, EARLY);
        call("127.0.0.1", 21, "was rejected: it belongs to {}");
        assertThat(lines())
                .containsExactly(
                        "Connection from 127.0.0.1 " + EARLY,
                        "Connection from 127.0.0.2 " + EARLY,
                        "Connection from 127.0.0.1 was rejected: it belongs to {}");
        loop.advanceTimeBy(61, TimeUnit.SECONDS);
        loop.runScheduledPendingTasks();
        call("127.0.0.1", 22, EARLY);
        assertThat(lines()).hasSize(4);
    }

    @Test
    void manyUntrustedClientsDoNotFloodTheLog() {
        for (int host = 1; host <= 2 * RejectedConnectionLog.MAX_LINES; host++) {
            call("127.0.0." + host % 250, 1, "was rejected: " + host);
        }
        assertThat(lines()).hasSize(RejectedConnectionLog.MAX_LINES);
    }
}
