package io.mainstay.it.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetSocketAddress;

/// An HTTP server whose status a test sets. `/redirect?URL` redirects, and `/hang` never responds.
final class CheckTarget implements AutoCloseable {
    static final String BODY = "target_up 1\n";

    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    volatile int status = 200;
    volatile String lastRequest = "";

    CheckTarget() throws IOException {
        server.createContext(
                "/",
                exchange -> {
                    lastRequest =
                            String.join(
                                    " ",
                                    exchange.getRequestMethod(),
                                    exchange.getRequestHeaders().getFirst("X-Probe"),
                                    new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    exchange.sendResponseHeaders(status, BODY.length());
                    try (exchange) {
                        exchange.getResponseBody().write(BODY.getBytes(UTF_8));
                    }
                });
        server.createContext(
                "/redirect",
                exchange -> {
                    exchange.getResponseHeaders()
                            .add("Location", exchange.getRequestURI().getQuery());
                    exchange.sendResponseHeaders(302, -1);
                    exchange.close();
                });
        server.createContext("/hang", _ -> {});
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    String url() {
        return "http://127.0.0.1:" + port();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
