package io.mainstay.it.nacos;

import io.mainstay.it.peer.JsonComparison;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.net.URI;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Sends HTTP and gRPC requests to one server, and describes each whole response as JSON.
final class NacosWireSession implements AutoCloseable {

    /// Each HTTP server chooses its own body framing and connection handling.
    private static final Set<String> IGNORED_HEADERS =
            Set.of("content-length", "transfer-encoding", "connection", "keep-alive");

    /// Times from the server's clock, and the row ids of its database.
    private static final Set<String> CHOSEN_VALUES =
            Set.of(
                    "id",
                    "date",
                    "timestamp",
                    "last-modified",
                    "lastModified",
                    "lastRefTime",
                    "lastRefreshTime",
                    "createTime",
                    "modifyTime",
                    "createdTime",
                    "lastModifiedTime");

    private final NacosScriptClient http;
    private final NacosWireClient grpc;

    NacosWireSession(String address, String module) throws InterruptedException {
        http = new NacosScriptClient(address);
        grpc = new NacosWireClient(address, "").setUp(module);
    }

    /// @param line a gRPC request's type and JSON, or a line for [NacosScriptClient#send] with an
    ///     optional headers, each after ` | `
    JsonNode send(String line) throws Exception {
        // Keeps the connection from being closed as idle.
        grpc.call("HealthCheckRequest", "{}");
        String[] words = line.split(" ", 2);
        JsonNode response =
                words[0].endsWith("Request") ? grpc.call(words[0], words[1]) : sendHttp(line);
        JsonComparison.maskChosenValues(response, CHOSEN_VALUES);
        sortInstances(response);
        return response;
    }

    private JsonNode sendHttp(String line) {
        String[] parts = line.split(" \\| ");
        String[] requestHeaders =
                Arrays.stream(parts)
                        .skip(1)
                        .flatMap(header -> Arrays.stream(header.split(" ", 2)))
                        .toArray(String[]::new);
        NacosScriptClient.Reply reply = http.send(parts[0], requestHeaders);
        ObjectNode response = JsonMapper.shared().createObjectNode().put("status", reply.status());
        ObjectNode headers = response.putObject("headers");
        reply.headers()
                .map()
                .forEach(
                        (name, values) ->
                                headers.put(
                                        name.toLowerCase(Locale.ROOT), String.join(", ", values)));
        headers.remove(IGNORED_HEADERS);
        // Nacos reports its port, and its raft port.
        int port = URI.create("http://" + http.address()).getPort();
        String body =
                reply.text()
                        .replaceAll(
                                "(?<=127.0.0.1:|ort\":\"?|port:)(%d|%d)\\b"
                                        .formatted(port, port - 1000),
                                "8848");
        return body.startsWith("{") || body.startsWith("[")
                ? response.set("body", JsonMapper.shared().readTree(body))
                : response.put("body", body);
    }

    /// Nacos lists instances in the order of a hash set.
    static void sortInstances(JsonNode json) {
        if (json instanceof ArrayNode array && array.path(0).has("port")) {
            List<JsonNode> sorted =
                    array.valueStream()
                            .sorted(
                                    Comparator.comparingInt(
                                            instance -> instance.path("port").asInt()))
                            .toList();
            array.removeAll().addAll(sorted);
        }
        json.forEach(NacosWireSession::sortInstances);
    }

    @Override
    public void close() {
        grpc.close();
    }
}
