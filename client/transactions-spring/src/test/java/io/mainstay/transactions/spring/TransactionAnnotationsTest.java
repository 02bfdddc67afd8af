package io.mainstay.transactions.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.transactions.client.Barrier;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.amqp.RabbitAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Controller;
import org.springframework.web.servlet.function.RouterFunction;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

/// Runs an application with the annotations, and calls its compensation endpoint as the node and as
/// an untrusted client. A stub records what the application registers, so that the test decides
/// when a compensation arrives.
class TransactionAnnotationsTest {

    private static final List<JsonNode> BRANCHES = new CopyOnWriteArrayList<>();
    private static final List<String> REFUNDS = new CopyOnWriteArrayList<>();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static volatile String queryResponse = "";
    private static volatile int submitStatus;
    private static HttpServer node;
    private static ConfigurableApplicationContext application;

    public static class Payments {
        @Compensate("refund")
        public void charge(String amount) {}

        public void refund(String amount) {
            REFUNDS.add(amount);
        }

        @Compensate("refund")
        public void tip(String amount) {}

        @Idempotent("#p0")
        public String once(String key) {
            return key;
        }
    }

    public static class Orders {
        @Saga
        public void order(Runnable steps) {
            steps.run();
        }
    }

    @EnableAutoConfiguration(exclude = RabbitAutoConfiguration.class)
    static class Shop {
        @Bean
        Payments payments() {
            return new Payments();
        }

        @Bean
        Orders orders() {
            return new Orders();
        }
    }

    @BeforeAll
    static void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext(
                "/",
                exchange -> {
                    String path = exchange.getRequestURI().getPath();
                    if (path.endsWith("/registerBranch")) {
                        BRANCHES.add(new ObjectMapper().readTree(exchange.getRequestBody()));
                    }
                    exchange.sendResponseHeaders(path.endsWith("/submit") ? submitStatus : 200, 0);
                    exchange.getResponseBody()
                            .write(queryResponse.getBytes(StandardCharsets.UTF_8));
                    exchange.close();
                });
        node.start();
        application =
                SpringApplication.run(
                        Shop.class,
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--logging.level.root=error",
                        "--spring.main.banner-mode=off",
                        "--mainstay.transactions.node=http://127.0.0.1:"
                                + node.getAddress().getPort());
    }

    @AfterAll
    static void stop() {
        application.close();
        node.stop(0);
    }

    @BeforeEach
    void reset() {
        REFUNDS.clear();
        queryResponse = "{\"transaction\":null,\"branches\":[]}";
        submitStatus = 200;
    }

    private static JsonNode charge(String amount) {
        application
                .getBean(Orders.class)
                .order(() -> application.getBean(Payments.class).charge(amount));
        return BRANCHES.get(BRANCHES.size() - 1);
    }

    /// @param url as registered
    private static int post(String url, String gid, String op, String payload) throws Exception {
        String target =
                url.replace(
                                "lb://application",
                                "http://127.0.0.1:"
                                        + application
                                                .getEnvironment()
                                                .getProperty("local.server.port"))
                        + (url.contains("?") ? "&" : "?")
                        + "trans_type=tcc&branch_id=01&gid="
                        + gid
                        + "&op="
                        + op;
        return HTTP.send(
                        HttpRequest.newBuilder(URI.create(target))
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString(payload))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void inventedGidCompensatesNothing() throws Exception {
        JsonNode branch = charge("5");
        for (String op :
                List.of("action", "try", "confirm", "do", "compensate", "rollback", "cancel")) {
            post(branch.get("cancel").asText(), "invented", op, branch.get("data").asText());
        }
        assertThat(REFUNDS).isEmpty();
    }

    @Test
    void stepIsCompensatedOnlyWithItsNameTokenAndPayload() throws Exception {
        String amount = "5 \u20ac ".repeat(100_000);
        JsonNode branch = charge(amount);
        String url = branch.get("cancel").asText();
        String gid = branch.get("gid").asText();
        String payload = branch.get("data").asText();

        assertThat(post(url.split("\\?")[0], gid, "cancel", payload)).isEqualTo(403);
        assertThat(post(charge(amount).get("cancel").asText(), gid, "cancel", payload))
                .isEqualTo(403);
        assertThat(post(url.replace(".charge", ".tip"), gid, "cancel", payload)).isEqualTo(403);
        assertThat(post(url, gid, "cancel", "[\"500\"]")).isEqualTo(403);
        assertThat(REFUNDS).isEmpty();

        assertThat(post(url, gid, "cancel", payload)).isEqualTo(200);
        assertThat(post(url, gid, "cancel", payload)).isEqualTo(200);
        assertThat(REFUNDS).containsExactly(amount);
    }

    @Test
    void stepOfTheLastReleaseIsCompensatedIfTheNodeIsCancellingIt() throws Exception {
        Barrier.of(new Barrier.Call("tcc", "old", "01", "try"))
                .run(application.getBean(DataSource.class), connection -> {});
        String url = "lb://application/mainstay/compensations/payments.charge";
        String payload = "[\"7\"]";
        String transaction =
                "{\"transaction\":{\"status\":\"%s\"},\"branches\":[{\"branch_id\":\"01\",\"op\":\"cancel\",\"url\":\"%s\",\"bin_data\":\"WyI3Il0=\"}]}";

        assertThat(post(url, "old", "cancel", payload)).isEqualTo(403);
        queryResponse = transaction.formatted("succeed", url);
        assertThat(post(url, "old", "cancel", payload)).isEqualTo(403);
        queryResponse = transaction.formatted("aborting", url);
        assertThat(post(url, "old", "cancel", "[\"700\"]")).isEqualTo(403);
        assertThat(post(url, "old", "cancel", payload)).isEqualTo(200);
        assertThat(REFUNDS).containsExactly("7");
    }

    @Test
    void sagaThatTheNodeDoesNotCommitFails() {
        submitStatus = 409;
        assertThatThrownBy(() -> charge("5")).isInstanceOf(SagaException.class);
    }

    @Test
    void longIdempotencyKeysStayDistinct() {
        Payments payments = application.getBean(Payments.class);
        for (String key : List.of("a", "A", "k".repeat(500) + 1, "k".repeat(500) + 2)) {
            assertThat(payments.once(key)).isEqualTo(key);
            assertThat(payments.once(key)).isNull();
        }
    }

    /// A further endpoint needs its own test against an untrusted client.
    @Test
    void compensationsAreTheOnlyEndpoint() {
        assertThat(application.getBeansOfType(RouterFunction.class))
                .containsOnlyKeys("mainstayCompensations");
        assertThat(application.getBeansWithAnnotation(Controller.class))
                .containsOnlyKeys("basicErrorController");
        assertThat(application.getBean(MainstayTransactionsProperties.class).isCreateTables())
                .isTrue();
    }
}
