package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Calls the naming HTTP API of a node or of a Nacos server.
///
/// @param address `host:port`
public record NamingApi(String address) {

    /// A documentation address, for instances that nothing connects to.
    public static final String IP = "192.0.2.1";

    static final ObjectMapper JSON = new ObjectMapper();

    /// @param request such as `GET /v1/ns/service serviceName=a`, with `'` for `"`
    public TestHttp.Response call(String request) throws Exception {
        String[] line = encode(request).split(" ", 2);
        return TestHttp.call(line[0], "http://" + address + "/nacos" + line[1], "", "*/*");
    }

    /// Returns the method and the path with its encoded query.
    static String encode(String request) {
        String[] words = request.replace('\'', '"').split(" ", -1);
        String query =
                Stream.of(words)
                        .skip(2)
                        .map(
                                word ->
                                        URLEncoder.encode(word, StandardCharsets.UTF_8)
                                                .replaceFirst("%3D", "="))
                        .collect(Collectors.joining("&"));
        return words[0] + " " + words[1] + "?" + query;
    }

    public String ok(String request) throws Exception {
        TestHttp.Response response = call(request);
        assertThat(response.status()).as("%s: %s", request, response.body()).isEqualTo(200);
        return response.body();
    }

    /// @param service may be followed by more parameters
    JsonNode hosts(String service) throws Exception {
        return JSON.readTree(ok("GET /v1/ns/instance/list serviceName=" + service)).get("hosts");
    }

    public List<Integer> ports(String service) throws Exception {
        return hosts(service).valueStream().map(host -> host.get("port").asInt()).sorted().toList();
    }

    public static void await(String description, Conditions.Condition condition) {
        Conditions.await(description, Duration.ofMinutes(1), condition);
    }
}
