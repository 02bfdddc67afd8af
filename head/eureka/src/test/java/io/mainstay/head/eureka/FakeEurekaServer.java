package io.mainstay.head.eureka;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/// A fake Eureka peer that returns scripted responses and records the items it receives.
final class FakeEurekaServer implements AutoCloseable {

    /// The received items, such as `Register i1`.
    final List<String> received = new CopyOnWriteArrayList<>();

    final List<Integer> batchSizes = new CopyOnWriteArrayList<>();
    final List<String> credentials = new CopyOnWriteArrayList<>();

    /// The response to an item: a status, or a status and an entity such as `409 {…}`.
    volatile Function<String, String> itemResponses = item -> "200";

    /// Body of a full fetch.
    volatile String applications = "{\"applications\":{\"application\":[]}}";

    /// The HTTP status of every response; 200 unless a test simulates a failure.
    volatile int status = 200;

    private final HttpServer server;

    FakeEurekaServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/eureka/", this::handle);
        server.start();
    }

    /// Returns the service URL for clients.
    String url() {
        return "http://reader:pass%20word@127.0.0.1:" + server.getAddress().getPort() + "/eureka";
    }

    static String applications(String... instances) {
        return """
        {"applications":{"versions__delta":"1","apps__hashcode":"x","application":[
         {"name":"ORDERS","instance":[%s]}]}}
        """
                .formatted(String.join(",", instances));
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            credentials.add(exchange.getRequestHeaders().getFirst("Authorization"));
            if (status != 200) {
                exchange.sendResponseHeaders(status, -1);
                return;
            }
            String path = exchange.getRequestURI().getPath();
            String json = path.endsWith("/batch/") ? batch(body) : applications;
            byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private String batch(byte[] body) throws IOException {
        List<String> responses = new ArrayList<>();
        try {
            List<InboundReplicationItem> items = EurekaJsonReader.readBatch(body);
            batchSizes.add(items.size());
            for (InboundReplicationItem item : items) {
                String said = item.field("action") + " " + item.field("id");
                received.add(said);
                String[] response = itemResponses.apply(said).split(" ", 2);
                String entity = response.length == 1 ? "" : ",\"responseEntity\":" + response[1];
                responses.add("{\"statusCode\":" + response[0] + entity + "}");
            }
        } catch (InvalidEurekaInputException | JacksonException broken) {
            throw new IOException("not a batch", broken);
        }
        return "{\"responseList\":[" + String.join(",", responses) + "]}";
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
