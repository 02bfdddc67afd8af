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
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tests a chain of three services in which the last one fails. Each call allows three attempts,
/// but the last service gets five requests, not nine. The first caller's deadline reaches all of
/// them.
class CallChainRetryTest {

    @EnableAutoConfiguration
    @RestController
    static class Application {

        private final RestTemplate template;
        private final RestClient client;
        private final WebClient reactive;

        Application(
                @LoadBalanced RestTemplate template,
                @LoadBalanced RestClient.Builder client,
                @LoadBalanced WebClient.Builder reactive) {
            this.template = template;
            this.client = client.build();
            this.reactive = reactive.build();
        }

        @GetMapping("/next/{client}")
        Object next(@PathVariable("client") String by) {
            String next = "http://next/next/" + by;
            return switch (by) {
                case "rest-template" -> template.getForObject(next, String.class);
                case "rest-client" -> client.get().uri(next).retrieve().body(String.class);
                default -> reactive.get().uri(next).retrieve().bodyToMono(String.class);
            };
        }
    }

    @EnableAutoConfiguration
    static class Clients {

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

    private static final String POLICY =
            "{\"retries\":2,\"statuses\":\"5\",\"methods\":\"GET\",\"mostPauseMs\":1}";

    /// The `X-Attempt` and `X-Time-Left-Ms` headers that the last service received.
    private record ReceivedHeaders(String attempt, String leftMs) {}

    private final List<ReceivedHeaders> received = new CopyOnWriteArrayList<>();
    private HttpServer server;

    /// Starts one server that acts as both the node and the last service.
    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/api/v1/gateway/policies/next", exchange -> respond(exchange, 200, POLICY));
        server.createContext(
                "/next",
                exchange -> {
                    received.add(
                            new ReceivedHeaders(
                                    exchange.getRequestHeaders().getFirst("X-Attempt"),
                                    exchange.getRequestHeaders().getFirst("X-Time-Left-Ms")));
                    respond(exchange, 503, "no");
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private ConfigurableApplicationContext service(int next, String... more) {
        String[] arguments = {
            "--spring.main.banner-mode=off",
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--mainstay.discovery.enabled=false",
            "--mainstay.calls.node=http://127.0.0.1:" + server.getAddress().getPort(),
            "--mainstay.calls.refresh=100ms",
            "--spring.cloud.discovery.client.simple.instances.next[0].uri=http://127.0.0.1:" + next
        };
        SpringApplication application = new SpringApplication(Application.class, Clients.class);
        return application.run(
                java.util.stream.Stream.of(arguments, more)
                        .flatMap(java.util.Arrays::stream)
                        .toArray(String[]::new));
    }

    private static int port(ConfigurableApplicationContext service) {
        return service.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /// @return the HTTP status from the first service
    private int callFirstService(int port, String client, String... headers) throws Exception {
        received.clear();
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/next/" + client));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private void assertPropagation(int port, String client) throws Exception {
        // The two services do not retry until they have fetched the policy.
        Awaitility.await(client)
                .atMost(Duration.ofSeconds(60))
                .until(() -> callFirstService(port, client) == 500 && received.size() == 5);
        assertThat(received)
                .as(client)
                .extracting(ReceivedHeaders::attempt)
                .containsExactly(null, "2", "3", "2", "3");
        assertThat(received).as(client).extracting(ReceivedHeaders::leftMs).containsOnlyNulls();

        callFirstService(port, client, "X-Time-Left-Ms", "60000", "X-Attempt", "4");
        assertThat(received).as(client).extracting(ReceivedHeaders::attempt).containsExactly("4");
        assertThat(Integer.parseInt(received.get(0).leftMs())).as(client).isBetween(1, 60_000);
    }

    @Test
    void retriesDoNotMultiply() throws Exception {
        try (ConfigurableApplicationContext second = service(server.getAddress().getPort());
                ConfigurableApplicationContext first =
                        service(port(second), "--mainstay.calls.own-threads=true")) {
            for (String client : List.of("rest-template", "rest-client", "web-client")) {
                assertPropagation(port(first), client);
            }
        }
    }

    @Test
    void retriesDoNotMultiplyInReactiveServices() throws Exception {
        String reactive = "--spring.main.web-application-type=reactive";
        try (ConfigurableApplicationContext second =
                        service(server.getAddress().getPort(), reactive);
                ConfigurableApplicationContext first = service(port(second), reactive)) {
            assertPropagation(port(first), "web-client");
        }
    }
}
