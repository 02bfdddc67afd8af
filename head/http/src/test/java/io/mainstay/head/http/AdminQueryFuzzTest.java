package io.mainstay.head.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Sends mutated query strings to every GET route for which the OpenAPI file lists parameters.
class AdminQueryFuzzTest {
    @Test
    void noQueryFailsARoute(@TempDir Path directory) throws Exception {
        try (AdminFixture api = new AdminFixture(directory)) {
            JsonNode described =
                    JsonMapper.shared()
                            .valueToTree(
                                    new Load(LoadSettings.builder().build())
                                            .loadFromString(
                                                    api.get("/openapi.yaml").http().body()));
            int routes = 0;
            for (Map.Entry<String, JsonNode> route : described.path("paths").properties()) {
                List<String> samples = samples(described, route.getValue());
                String path = route.getKey().replace("{vhost}", "%2F").replaceAll("\\{[^}]*}", "x");
                if (route.getValue().has("get") && !samples.isEmpty()) {
                    routes++;
                    Fuzzer.ofText(samples.toArray(String[]::new))
                            .run(25, query -> get(api, path, query));
                }
            }
            assertThat(routes).isGreaterThan(20);
        }
    }

    private static void get(AdminFixture api, String path, byte[] query) throws IOException {
        String target = path + "?" + new String(query, UTF_8).replaceAll("[\\x00-\\x20]", "+");
        assertThat(api.raw("GET " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n"))
                .as(path)
                .startsWith("HTTP/1.")
                .doesNotContain(" 500 ");
    }

    private static List<String> samples(JsonNode described, JsonNode route) {
        List<String> samples = new ArrayList<>();
        for (JsonNode parameters : List.of(route.path("parameters"), route.at("/get/parameters"))) {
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
