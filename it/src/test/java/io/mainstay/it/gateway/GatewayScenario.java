package io.mainstay.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.it.CliRunner;
import io.mainstay.it.InProcessCli;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The services behind a node's gateway, and a client in front of it.
final class GatewayScenario implements AutoCloseable {

    static final Duration DEADLINE = Duration.ofMinutes(1);

    /// Too short for HS512, like the keys of many existing systems.
    static final String SECRET = "eighteen-bytes-key";

    final AtomicInteger echoedRequests = new AtomicInteger();
    final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final TestNode node;
    private final int port;
    private final Path directory;
    private final List<HttpServer> services = new ArrayList<>();

    GatewayScenario(TestNode node, int port, Path directory) {
        this.node = node;
        this.port = port;
        this.directory = directory;
    }

    /// Starts and registers an instance, and returns its port.
    int serve(String service, String metadata, HttpHandler handler) throws Exception {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", handler);
        server.start();
        services.add(server);
        int servicePort = server.getAddress().getPort();
        TestHttp.Response registered =
                TestHttp.call(
                        "PUT",
                        node.httpUrl()
                                + "/api/v1/registry/instances/"
                                + service
                                + "/i"
                                + servicePort,
                        "{\"host\":\"localhost\",\"ip\":\"127.0.0.1\",\"port\":%d,\"metadata\":{%s}}"
                                .formatted(servicePort, metadata.replace('\'', '"')));
        assertThat(registered.status()).as(registered.body()).isLessThan(300);
        return servicePort;
    }

    /// Starts an instance that responds with its metadata and the request.
    int echo(String service, String metadata) throws Exception {
        return serve(
                service,
                metadata,
                exchange -> {
                    echoedRequests.incrementAndGet();
                    StringBuilder text =
                            new StringBuilder(
                                    "<" + metadata + "> " + exchange.getRequestURI() + "\n");
                    exchange.getRequestHeaders()
                            .forEach(
                                    (name, values) ->
                                            text.append(
                                                    name.toLowerCase(Locale.ROOT) + values + "\n"));
                    exchange.getResponseHeaders().add("Content-Type", "text/plain");
                    exchange.getResponseHeaders().add("X-Internal", "yes");
                    byte[] body = exchange.getRequestBody().readAllBytes();
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody()
                            .write(text.toString().getBytes(StandardCharsets.UTF_8));
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
    }

    /// Returns the notes of the import.
    String importFile(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("routes.yml"), yaml);
        CliRunner.Result result =
                new InProcessCli(Map.of())
                        .run("route", "import", file.toString(), "--server", node.httpUrl());
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.err();
    }

    /// Replaces all routes with one that matches every request.
    void route(String uri, String... filters) throws IOException {
        importFile(
                "spring.cloud.gateway.routes: [{id: r, uri: '%s', filters: [%s]}]"
                        .formatted(uri, String.join(", ", filters)));
    }

    /// Imports the first example of the guide.
    void importTokenCheck() throws IOException {
        String guide =
                Files.readString(
                        Path.of(
                                System.getProperty("mainstay.root"),
                                "docs/guides/gateway-custom-logic.md"));
        importFile(
                guide.split("```(yaml)?", -1)[1]
                        .stripIndent()
                        .replace(
                                "${JWT_SECRET}",
                                base64(SECRET) + "\n          allow-short-secret: true"));
    }

    HttpRequest.Builder request(String path, String... headers) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(DEADLINE);
        return headers.length == 0 ? request : request.headers(headers);
    }

    HttpResponse<String> send(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> get(String path, String... headers)
            throws IOException, InterruptedException {
        return send(request(path, headers));
    }

    int status(String path, String... headers) throws IOException, InterruptedException {
        return get(path, headers).statusCode();
    }

    /// @param claims JSON with single quotes
    static String bearer(int bits, String secret, String claims) throws GeneralSecurityException {
        String signed =
                base64("{\"alg\":\"HS" + bits + "\"}") + "." + base64(claims.replace('\'', '"'));
        Mac mac = Mac.getInstance("HmacSHA" + bits);
        mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
        return "Bearer "
                + signed
                + "."
                + base64(mac.doFinal(signed.getBytes(StandardCharsets.UTF_8)));
    }

    static String base64(String text) {
        return base64(text.getBytes(StandardCharsets.UTF_8));
    }

    static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Override
    public void close() {
        client.shutdownNow();
        services.forEach(server -> server.stop(0));
    }
}
