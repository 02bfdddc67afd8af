package io.mainstay.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/// Tests that load-balanced calls follow the policy from a node, and that policy changes apply at
/// run time.
class CallPolicyTest {

    @EnableAutoConfiguration
    static class Application {

        @Bean
        @LoadBalanced
        RestTemplate template() {
            return new RestTemplate();
        }

        @Bean
        @LoadBalanced
        RestClient.Builder client() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder reactiveClient() {
            return WebClient.builder();
        }
    }

    private static final String RETRIES =
            "{\"retries\":%d,\"statuses\":\"503\",\"methods\":\"GET\",\"mostPauseMs\":1,\"answerMs\":%d}";

    private volatile String policy = "{\"route\":\"orders\"}";
    private final AtomicInteger calls = new AtomicInteger();
    private HttpServer server;

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /// Starts one server that acts as both the node and the service.
    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/api/v1/gateway/policies/orders", exchange -> respond(exchange, 200, policy));
        // Every third call succeeds.
        server.createContext(
                "/o",
                exchange -> respond(exchange, calls.incrementAndGet() % 3 == 0 ? 200 : 503, "ok"));
        server.createContext(
                "/hangs",
                exchange -> {
                    if (calls.incrementAndGet() % 3 == 0) {
                        respond(exchange, 200, "ok");
                    }
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private ConfigurableApplicationContext application(String... more) {
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--spring.main.banner-mode=off",
                                "--server.address=127.0.0.1",
                                "--server.port=0",
                                "--mainstay.discovery.enabled=false",
                                "--mainstay.calls.node=" + url,
                                "--mainstay.calls.refresh=100ms",
                                "--spring.cloud.discovery.client.simple.instances.orders[0].uri="
                                        + url));
        arguments.addAll(List.of(more));
        return SpringApplication.run(Application.class, arguments.toArray(String[]::new));
    }

    @Test
    void loadBalancedCallsFollowPolicyFromNode() {
        try (ConfigurableApplicationContext context = application()) {
            RestClient client = context.getBean(RestClient.Builder.class).build();
            WebClient reactive = context.getBean(WebClient.Builder.class).build();
            assertThat(status(client)).isEqualTo(503);
            assertThat(calls).hasValue(1);
            assertThat(status(reactive)).isEqualTo(503);
            assertThat(calls).hasValue(2);
            calls.set(0);
            policy = RETRIES.formatted(2, 0);
            awaitTwice(() -> status(client));
            assertThat(status(reactive)).isEqualTo(200);
            assertThat(status(reactive)).isEqualTo(200);
            RestTemplate template = context.getBean(RestTemplate.class);
            assertThat(template.getForObject("http://orders/o", String.class)).isEqualTo("ok");
            // From here on the service returns 404, which triggers the fallback.
            server.removeContext("/o");
            policy =
                    "{\"failures\":\"404\",\"fallbackStatus\":202,\"fallbackType\":\"text/plain\",\"fallbackBody\":\"c29ycnk=\"}";
            awaitText("sorry", template);
            assertThat(status(client)).isEqualTo(202);
            assertThat(
                            reactive.get()
                                    .uri("http://orders/o")
                                    .retrieve()
                                    .bodyToMono(String.class)
                                    .block())
                    .isEqualTo("sorry");
        }
    }

    private static void awaitText(String text, RestTemplate template) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> text.equals(template.getForObject("http://orders/o", String.class)));
    }

    @Test
    void hungCallIsAbandoned() {
        policy = RETRIES.formatted(1_000, 200);
        try (ConfigurableApplicationContext context =
                application("--mainstay.calls.own-threads=true")) {
            // Calls have no timeout until the policy has been fetched.
            RestClient client = context.getBean(RestClient.Builder.class).build();
            awaitTwice(() -> status(client));
            assertThat(client.get().uri("http://orders/hangs").retrieve().body(String.class))
                    .isEqualTo("ok");
            WebClient reactive = context.getBean(WebClient.Builder.class).build();
            assertThat(
                            reactive.get()
                                    .uri("http://orders/hangs")
                                    .retrieve()
                                    .bodyToMono(String.class)
                                    .block())
                    .isEqualTo("ok");
        }
    }

    private static void awaitTwice(IntSupplier status) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> IntStream.generate(status).limit(2).allMatch(code -> code == 200));
    }

    private static int status(RestClient client) {
        return client.get()
                .uri("http://orders/o")
                .exchange((request, response) -> response.getStatusCode().value());
    }

    private static int status(WebClient client) {
        return client.get()
                .uri("http://orders/o")
                .exchangeToMono(
                        response ->
                                response.releaseBody().thenReturn(response.statusCode().value()))
                .block();
    }
}
