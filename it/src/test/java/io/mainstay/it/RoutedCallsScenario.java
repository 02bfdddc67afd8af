package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Has the HTTP clients of a Spring application call a service that fails and hangs, before and
/// after the node's gateway has a route for it.
final class RoutedCallsScenario {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> CLIENTS =
            List.of("rest-template", "rest-client", "web-client", "interface", "feign");

    private static final String RETRIES =
            """
            {"uri":"lb://stock","predicates":["Path=/items/**"],"metadata":{"response-timeout":"300ms"},
             "filters":[{"name":"Retry","args":{"retries":"20","statuses":"SERVICE_UNAVAILABLE","exceptions":"java.io.IOException"}}]}
            """;
    private static final String FALLBACK =
            """
            {"uri":"lb://stock","predicates":["Path=/items/**"],
             "filters":["CircuitBreaker=stock, forward:/sold-out"]}
            """;
    private static final String SOLD_OUT =
            """
            {"uri":"no://op","predicates":["Path=/sold-out"],"filters":["Respond=200, sold out"]}
            """;

    private RoutedCallsScenario() {}

    /// Starts a service that rejects the first of every three calls, hangs on the second and
    /// responds to the third.
    ///
    /// @param attempts receives the `X-Attempt` header of each call
    private static HttpServer stock(AtomicInteger calls, List<String> attempts) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    int call = calls.getAndIncrement() % 3;
                    attempts.add(
                            String.valueOf(exchange.getRequestHeaders().getFirst("X-Attempt")));
                    if (call != 1) {
                        byte[] body = "7 left".getBytes(StandardCharsets.UTF_8);
                        exchange.sendResponseHeaders(call == 0 ? 503 : 200, body.length);
                        exchange.getResponseBody().write(body);
                        exchange.close();
                    }
                });
        server.start();
        return server;
    }

    private static void put(NodeProcess node, String route, String json) throws Exception {
        TestHttp.Response response =
                TestHttp.call("PUT", node.httpUrl() + "/api/v1/gateway/routes/" + route, json);
        assertThat(response.status()).as(response.body()).isLessThan(300);
    }

    /// @param application the address of the example application that has all the clients
    static void verify(NodeProcess node, String application) throws Exception {
        AtomicInteger calls = new AtomicInteger();
        List<String> attempts = new CopyOnWriteArrayList<>();
        HttpServer stock = stock(calls, attempts);
        try {
            TestHttp.Response registered =
                    TestHttp.call(
                            "PUT",
                            node.httpUrl() + "/api/v1/registry/instances/STOCK/one",
                            "{\"host\":\"localhost\",\"ip\":\"127.0.0.1\",\"port\":%d}"
                                    .formatted(stock.getAddress().getPort()));
            assertThat(registered.status()).as(registered.body()).isLessThan(300);
            for (String client : CLIENTS) {
                calls.set(0);
                assertThat(item(application, client).status())
                        .as("%s, before there is a route", client)
                        .isEqualTo(500);
            }
            put(node, "stock", RETRIES);
            awaitAll(application, calls, "7 left");
            for (String client : CLIENTS) {
                calls.set(0);
                attempts.clear();
                TestHttp.call("GET", address(application, client), "", "*/*", "X-Attempt", "4");
                assertThat(attempts)
                        .as("%s, for a request that is repeated", client)
                        .isEqualTo(List.of("4"));
            }
            stock.stop(0);
            put(node, "sold-out", SOLD_OUT);
            put(node, "stock", FALLBACK);
            awaitAll(application, calls, "sold out");
        } finally {
            stock.stop(0);
        }
    }

    private static void awaitAll(String application, AtomicInteger calls, String text) {
        for (String client : CLIENTS) {
            Conditions.await(
                    client + " to answer '" + text + "'",
                    TIMEOUT,
                    () -> {
                        // The application may not have the route yet. Without it, a hanging call
                        // would never return.
                        calls.set(0);
                        return item(application, client).body().equals(text);
                    });
        }
    }

    private static TestHttp.Response item(String application, String client) throws Exception {
        return TestHttp.get(address(application, client));
    }

    private static String address(String application, String client) {
        return application + "/stock/" + client + "/42";
    }
}
