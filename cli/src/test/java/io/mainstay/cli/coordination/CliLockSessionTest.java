package io.mainstay.cli.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.cli.AdminClient;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class CliLockSessionTest {

    @Test
    void lockIsLostWhileAHeartbeatIsStillPending() throws Exception {
        HttpServer node =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        // Opens the session, and never responds to a heartbeat.
        node.createContext(
                "/",
                exchange -> {
                    if (exchange.getRequestMethod().equals("POST")) {
                        byte[] body =
                                "{\"session\":\"s\",\"timeoutMs\":1000}"
                                        .getBytes(StandardCharsets.UTF_8);
                        exchange.sendResponseHeaders(200, body.length);
                        exchange.getResponseBody().write(body);
                        exchange.close();
                    }
                });
        node.start();
        try {
            URI server = URI.create("http://127.0.0.1:" + node.getAddress().getPort());
            CliLockSession lock =
                    new CliLockSession(
                            new AdminClient(server, null, null, Duration.ofHours(1)),
                            "report",
                            1_000);
            CountDownLatch lost = new CountDownLatch(1);
            lock.onLost(lost::countDown);
            assertThat(lost.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(lock.isLost()).isTrue();
            lock.close();
        } finally {
            node.stop(0);
        }
    }
}
