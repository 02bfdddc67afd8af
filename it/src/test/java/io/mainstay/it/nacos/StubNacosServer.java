package io.mainstay.it.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// Serves one namespace as Nacos 2.2 does: no v3 API, no MD5s in lists, an empty body for an absent
/// document, and `cipher-` documents decrypted in their details.
final class StubNacosServer implements AutoCloseable {

    static final String PASSWORD = "p&ss word";

    /// The contents by `group/name`.
    final Map<String, String> documents = new ConcurrentSkipListMap<>();

    /// The only valid token; empty if no login is needed.
    volatile String token = "";

    volatile boolean failsDetails;

    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    StubNacosServer() throws IOException {
        server.createContext("/nacos/v1/", this::handle);
        server.start();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        Map<String, String> query = new HashMap<>();
        for (String pair :
                (exchange.getRequestURI().getRawQuery()
                                + "&"
                                + new String(exchange.getRequestBody().readAllBytes(), UTF_8))
                        .split("&")) {
            query.put(
                    pair.replaceFirst("=.*", ""),
                    URLDecoder.decode(pair.replaceFirst(".*=", ""), UTF_8));
        }
        String path = exchange.getRequestURI().getPath();
        String key = query.get("group") + "/" + query.get("dataId");
        if (path.endsWith("/login") && PASSWORD.equals(query.get("password"))) {
            respond(exchange, 200, Map.of("accessToken", token));
        } else if (!token.equals(query.getOrDefault("accessToken", ""))) {
            respond(exchange, 403, null);
        } else if (path.endsWith("/namespaces")) {
            respond(exchange, 200, Map.of("code", 200, "data", List.of(Map.of("namespace", ""))));
        } else if (query.containsKey("search")) {
            List<String> found =
                    documents.keySet().stream()
                            .filter(
                                    each ->
                                            query.get("tenant").isEmpty()
                                                    && (key.equals("/") || each.equals(key)))
                            .toList();
            // Pages of two, so that every test needs several.
            respond(
                    exchange,
                    200,
                    Map.of(
                            "totalCount",
                            found.size(),
                            "pageItems",
                            found.stream()
                                    .skip(2 * (Long.parseLong(query.get("pageNo")) - 1))
                                    .limit(2)
                                    .map(
                                            each ->
                                                    Map.of(
                                                            "group",
                                                            each.split("/")[0],
                                                            "dataId",
                                                            each.split("/")[1],
                                                            "content",
                                                            documents.getOrDefault(each, "")))
                                    .toList()));
        } else if (query.containsKey("beta")) {
            respond(exchange, 200, Map.of("code", 200));
        } else {
            respond(exchange, failsDetails ? 500 : 200, details(key));
        }
    }

    private Object details(String key) {
        String content = documents.get(key);
        if (content == null) {
            return null;
        }
        // The MD5 is that of the content "abc", and stale for any other.
        String md5 = "900150983cd24fb0d6963f7d28e17f72";
        return key.contains("/cipher-")
                ? Map.of("content", "decrypted", "md5", md5, "encryptedDataKey", "key")
                : Map.of("content", content, "md5", md5);
    }

    private static void respond(HttpExchange exchange, int status, Object json) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(status, json == null ? -1 : 0);
            if (json != null) {
                exchange.getResponseBody().write(JsonMapper.shared().writeValueAsBytes(json));
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
