package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.server.node.ServerNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Sends mutated query strings to every operation for which the OpenAPI file lists parameters.
class AdminQueryFuzzTest {
    private int port;

    @Test
    void noQueryFailsARoute(@TempDir Path directory) throws Exception {
        try (ServerNode node = LoopbackNode.start(directory, Map.of())) {
            port = URI.create(node.addresses().get("http")).getPort();
            String yaml = send("GET", "/api/v1/openapi.yaml").split("\r\n\r\n", 2)[1];
            JsonNode described =
                    JsonMapper.shared()
                            .valueToTree(
                                    new Load(LoadSettings.builder().build()).loadFromString(yaml));
            int operations = 0;
            // In this order, the reads find what the writes have created.
            for (String method : List.of("PUT", "POST", "PATCH", "GET", "DELETE")) {
                for (Map.Entry<String, JsonNode> route : described.path("paths").properties()) {
                    JsonNode operation = route.getValue().path(method.toLowerCase(Locale.ROOT));
                    List<String> samples = samples(described, route.getValue(), operation);
                    String path =
                            route.getKey().replace("{partition}", "0").replaceAll("\\{[^}]*}", "x");
                    if (!operation.isMissingNode() && !samples.isEmpty()) {
                        operations++;
                        check(method, path, new byte[0]);
                        Fuzzer.ofText(samples.toArray(String[]::new))
                                .run(8, query -> check(method, path, query));
                    }
                }
            }
            assertThat(operations).isGreaterThan(100);
        }
    }

    private void check(String method, String path, byte[] query) throws IOException {
        String target = path + "?" + new String(query, UTF_8).replaceAll("[\\x00-\\x20]", "+");
        try (Socket socket = request(method, target)) {
            assertThat(socket.getInputStream().readNBytes(12))
                    .asString(UTF_8)
                    .as("%s %s", method, target)
                    .startsWith("HTTP/1.")
                    .doesNotEndWith("500")
                    .doesNotEndWith("401");
        }
    }

    private String send(String method, String target) throws IOException {
        try (Socket socket = request(method, target)) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private Socket request(String method, String target) throws IOException {
        String body = method.startsWith("P") ? "{}" : "";
        Socket socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(120_000);
        socket.getOutputStream()
                .write(
                        "%s %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
                                .formatted(method, target, body.length(), body)
                                .getBytes(UTF_8));
        return socket;
    }

    private static List<String> samples(JsonNode described, JsonNode route, JsonNode operation) {
        List<String> samples = new ArrayList<>();
        for (JsonNode parameters :
                List.of(route.path("parameters"), operation.path("parameters"))) {
            for (JsonNode each : parameters) {
                JsonNode parameter =
                        each.has("$ref")
                                ? described.at(each.get("$ref").asString().substring(1))
                                : each;
                if (parameter.path("in").asString().equals("query")) {
                    String name = parameter.path("name").asString();
                    samples.add(name + "=" + parameter.at("/schema/default").asString("%2F1"));
                    samples.add(name + "=2147483647&page=1");
                }
            }
        }
        return samples;
    }
}
