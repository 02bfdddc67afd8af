package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tests the admission decisions that the gateway makes without a service.
class RouteRulesTest {

    @TempDir Path directory;
    private GatewayFixture gateway;

    @BeforeEach
    void open() throws IOException {
        gateway = new GatewayFixture(directory);
    }

    @AfterEach
    void close() {
        gateway.close();
    }

    private String get(String path, String... fields) throws IOException {
        return send("GET", path, fields);
    }

    private String send(String method, String path, String... fields) throws IOException {
        String more = fields.length == 0 ? "" : String.join("\r\n", fields) + "\r\n";
        return gateway.sendAndRead(
                method + " " + path + " HTTP/1.1\r\nHost: shop.example\r\n" + more + "\r\n", 1);
    }

    private static RouteDefinition limited(String id, String whenUnreachable) {
        LinkedHashMap<String, String> limit =
                new LinkedHashMap<>(
                        Map.of(
                                "shared",
                                "true",
                                "whenAway",
                                whenUnreachable,
                                "keyResolver",
                                "address",
                                "redis-rate-limiter.replenishRate",
                                "1",
                                "redis-rate-limiter.burstCapacity",
                                "60",
                                "redis-rate-limiter.requestedTokens",
                                "60"));
        return new RouteDefinition(
                id,
                "no://op",
                0,
                List.of(Clause.of("Path=/" + id)),
                List.of(new Clause("RequestRateLimiter", limit), Clause.of("Respond=200, ok")),
                new TreeMap<>());
    }

    /// The fixture's store for shared limits is always unreachable.
    @Test
    void sharedLimitAppliesItsFallbackWhileItsStoreIsUnreachable() throws IOException {
        gateway.routes(
                List.of(
                        limited("allow", "allow"),
                        limited("deny", "deny"),
                        limited("local", "local")));
        assertThat(get("/deny")).startsWith("HTTP/1.1 429 ").contains("rate-limit");
        for (int i = 0; i < 3; i++) {
            assertThat(get("/allow")).startsWith("HTTP/1.1 200 ");
            // One per minute, counted locally on this node.
            assertThat(get("/local")).startsWith(i == 0 ? "HTTP/1.1 200 " : "HTTP/1.1 429 ");
        }
    }

    @Test
    void crossOriginRequestsFollowTheRoutesCorsRules() throws IOException {
        gateway.route(
                "orders",
                "no://op",
                "Respond=200, ok",
                "@cors.allowed-origins=https://app.example",
                "@cors.allowed-methods=GET,PUT",
                "@cors.allowed-headers=X-User",
                "@cors.max-age=30");
        String[] asks = {
            "Origin: https://app.example",
            "Access-Control-Request-Method: PUT",
            "Access-Control-Request-Headers: x-user"
        };
        assertThat(send("OPTIONS", "/", asks))
                .startsWith("HTTP/1.1 200 ")
                .contains(
                        "Access-Control-Allow-Origin: https://app.example\r\n",
                        "Access-Control-Allow-Methods: GET,PUT\r\n",
                        "Access-Control-Allow-Headers: x-user\r\n",
                        "Access-Control-Max-Age: 30\r\n");
        asks[1] = "Access-Control-Request-Method: DELETE";
        assertThat(send("OPTIONS", "/", asks)).startsWith("HTTP/1.1 403 ");
        assertThat(get("/", "Origin: https://app.example"))
                .startsWith("HTTP/1.1 200 ")
                .contains("Access-Control-Allow-Origin: https://app.example\r\n")
                .endsWith("ok");
        assertThat(get("/", "Origin: https://bad.example")).startsWith("HTTP/1.1 403 ");
        assertThat(get("/", "Origin: http://shop.example")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void operatorCanShedAPriorityAndAdmitItAgain() throws IOException {
        gateway.route("sorry", "no://op", "Path=/sorry", "Respond=200, later", "@rank=high")
                .route("extras", "no://op", "Path=/extras", "Respond=200, extras", "@rank=low")
                .route(
                        "offers",
                        "no://op",
                        "Path=/offers",
                        "CircuitBreaker=offers, forward:/sorry",
                        "Respond=200, offers",
                        "@rank=low")
                .route("orders", "no://op", "Respond=200, orders");
        gateway.setting("load.shed", "low").routes(List.of());
        assertThat(get("/extras")).startsWith("HTTP/1.1 503 ").contains("\"overload\"");
        assertThat(get("/offers")).startsWith("HTTP/1.1 200 ").endsWith("later");
        assertThat(get("/orders")).endsWith("orders");
        gateway.setting("load.shed", "none").routes(List.of());
        assertThat(get("/extras")).endsWith("extras");
        assertThat(get("/offers")).endsWith("offers");
    }
}
