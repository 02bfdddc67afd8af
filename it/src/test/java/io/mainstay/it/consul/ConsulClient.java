package io.mainstay.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Calls Consul's HTTP API on loopback. Single quotes in a body stand for double quotes.
public record ConsulClient(int port, HttpClient http, List<String> headers, Duration timeout) {
    public static final String ENABLED = "consul.enabled=true";
    private static final HttpClient SHARED =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public record Reply(int status, long index, String body) {
        public JsonNode json() {
            return JsonMapper.shared().readTree(body);
        }

        /// Returns one field of each element.
        public List<String> each(String pointer) {
            return json().valueStream().map(item -> item.at(pointer).asString()).toList();
        }
    }

    public ConsulClient(int port) {
        this(port, SHARED, List.of("Accept", "*/*"), Duration.ofMinutes(1));
    }

    public ConsulClient(TestNode node) {
        this(node.port("consul"));
    }

    /// Returns a client on another host, such as `127.0.0.2`.
    ConsulClient from(String source) {
        return new ConsulClient(
                port,
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .localAddress(InetAddress.ofLiteral(source))
                        .build(),
                headers,
                timeout);
    }

    public ConsulClient with(String header, String value) {
        return new ConsulClient(port, http, List.of(header, value), timeout);
    }

    public ConsulClient withTimeout(Duration newTimeout) {
        return new ConsulClient(port, http, headers, newTimeout);
    }

    CompletableFuture<Reply> send(String method, String path, String body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/" + path))
                        .timeout(timeout)
                        .headers(headers.toArray(String[]::new))
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(
                        response ->
                                new Reply(
                                        response.statusCode(),
                                        response.headers()
                                                .firstValueAsLong("X-Consul-Index")
                                                .orElse(0),
                                        response.body()));
    }

    public Reply call(String method, String path, String body) {
        return send(method, path, body).join();
    }

    /// Fails unless the status is 200 or 404.
    public Reply get(String path) {
        Reply reply = call("GET", path, "");
        return reply.status == 404 ? reply : requireOk(path, reply);
    }

    public Reply put(String path, String body) {
        return requireOk(path, call("PUT", path, body));
    }

    private static Reply requireOk(String path, Reply reply) {
        if (reply.status != 200) {
            throw new IllegalStateException(path + ": " + reply);
        }
        return reply;
    }

    public CompletableFuture<Reply> block(String path, long index) {
        return send("GET", path + (path.contains("?") ? "&" : "?") + "index=" + index, "");
    }

    public void register(String service, Object... arguments) {
        put("agent/service/register", service.formatted(arguments));
    }

    public String session(String definition) {
        return put("session/create", definition).json().get("ID").asString();
    }

    public boolean acquire(String key, String session) {
        return put("kv/" + key + "?acquire=" + session, "").json().asBoolean();
    }

    List<String> passing(String service) {
        return get("health/service/" + service + "?passing").each("/Service/Address");
    }

    void awaitCheck(String service, String status, String output) {
        await(
                service + " being " + status,
                () -> {
                    Reply checks = get("health/checks/" + service);
                    if (!checks.each("/Status").equals(List.of(status))
                            || !checks.each("/Output").getFirst().contains(output)) {
                        throw new IllegalStateException(checks.body);
                    }
                    return true;
                });
    }

    static void await(String description, Conditions.Condition condition) {
        Conditions.await(description, Duration.ofMinutes(1), condition);
    }

    static int heldQueries(TestNode node) throws IOException, InterruptedException {
        Matcher metric =
                Pattern.compile("(?m)^mainstay_consul_blocking_queries\\S* (\\d+)")
                        .matcher(TestHttp.get(node.httpUrl() + "/metrics").body());
        assertThat(metric.find()).isTrue();
        return Integer.parseInt(metric.group(1));
    }

    static void awaitHeld(TestNode node, int queries) {
        await(queries + " blocking queries", () -> heldQueries(node) == queries);
    }
}
