package io.mainstay.it.gateway.differential;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/// The upstream service behind both gateways. It records each request by number, and responds as
/// the request's headers specify.
final class RecordingUpstream implements AutoCloseable {

    /// The header with the request's number.
    static final String NUMBER_HEADER = "x-number";

    /// The header that specifies the response headers as `Name=value|Name=value`. `Status=418` sets
    /// the status.
    static final String RESPONSE_HEADER = "x-answer";

    private final HttpServer server;
    private final Map<String, RecordedRequest> seen = new ConcurrentHashMap<>();

    /// @param fields the headers, with lower-case names and values in order
    record RecordedRequest(
            String method, String target, TreeMap<String, List<String>> fields, String body) {}

    RecordingUpstream() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /// Removes and returns the request with that number.
    RecordedRequest take(String number) {
        return seen.remove(number);
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        TreeMap<String, List<String>> fields = new TreeMap<>();
        exchange.getRequestHeaders()
                .forEach((name, values) -> fields.put(name.toLowerCase(Locale.ROOT), values));
        String number = String.join("", fields.getOrDefault(NUMBER_HEADER, List.of()));
        seen.put(
                number,
                new RecordedRequest(
                        exchange.getRequestMethod(),
                        exchange.getRequestURI().toString(),
                        fields,
                        body));
        int status = 200;
        for (String field :
                String.join("|", fields.getOrDefault(RESPONSE_HEADER, List.of())).split("\\|")) {
            int equals = field.indexOf('=');
            if (field.startsWith("Status=")) {
                status = Integer.parseInt(field.substring(equals + 1));
            } else if (equals > 0) {
                exchange.getResponseHeaders()
                        .add(field.substring(0, equals), field.substring(equals + 1));
            }
        }
        byte[] text = ("seen " + number).getBytes(StandardCharsets.UTF_8);
        boolean bodiless =
                exchange.getRequestMethod().equals("HEAD") || status == 204 || status == 304;
        exchange.sendResponseHeaders(status, bodiless ? -1 : text.length);
        if (!bodiless) {
            exchange.getResponseBody().write(text);
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
